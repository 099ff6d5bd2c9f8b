package web

// Told is a message page for a user who is not logged in. It uses the "told" template.
type Told struct {
	Frame
	Text  string
	Login string // the path that asks for the login
}
