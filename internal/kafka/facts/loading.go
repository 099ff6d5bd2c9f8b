package facts

// Loading is how far a starting broker has come with its log directories. It is zero once the
// broker has started.
type Loading struct {
	Logs     int // partition logs that are loaded
	Total    int // logs in the directories that have reported so far; 0 if Kafka does not report it
	Segments int // segments whose recovery has begun, after an unclean shutdown
}
