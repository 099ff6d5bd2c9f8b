package httpapi

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"slices"
	"strings"

	"github.com/labstack/echo/v4"
)

// formFields are the fields that a command accepts in a form.
var formFields = []string{"accept", "actor", "confirm", "digest", "id", "kind", "page", "reason", "skip", "stopped", "to"}

// validateBody reads the whole body of a POST before a handler runs. FormValue
// ignores errors, so an oversized or malformed form would look like an empty one.
func validateBody(next echo.HandlerFunc) echo.HandlerFunc {
	return func(c echo.Context) error {
		r := c.Request()
		if r.Method != http.MethodPost {
			return next(c)
		}
		body, err := io.ReadAll(http.MaxBytesReader(c.Response().Writer, r.Body, maxBody))
		r.Body = http.NoBody
		var tooLarge *http.MaxBytesError
		switch {
		case errors.As(err, &tooLarge):
			return &problem{Status: http.StatusRequestEntityTooLarge, Code: "too-large", Exit: 2,
				Detail: fmt.Sprintf("the request body is larger than %d KiB; nothing was executed. Shorten the request and send it again", maxBody>>10)}
		case err != nil:
			return usage("the request body is incomplete (%v); nothing was executed. Send the request again", err)
		}
		r.Body = io.NopCloser(bytes.NewReader(body))
		if isForm(c) && json.Valid(body) { // `curl -d` labels JSON as a form
			r.Header.Set("Content-Type", "application/json")
		}
		if isForm(c) {
			if err := validateForm(r); err != nil {
				return err
			}
		}
		return next(c)
	}
}

// validateForm also rejects unknown fields: a misspelled one would be ignored.
func validateForm(r *http.Request) error {
	if err := r.ParseForm(); err != nil {
		return usage("the form is malformed (%v); nothing was executed. URL-encode each field", err)
	}
	for _, field := range slices.Sorted(maps.Keys(r.PostForm)) {
		if !slices.Contains(formFields, field) {
			return usage("the form has the unknown field %.40q; nothing was executed. Use the fields %s, or send JSON with Content-Type: application/json", field, strings.Join(formFields, ", "))
		}
		if len(r.PostForm[field]) > 1 {
			return usage("the form has the field %q more than once; nothing was executed", field)
		}
	}
	return nil
}
