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
	"time"

	"github.com/labstack/echo/v4"
)

func formFieldsOf(route string) []string {
	switch route {
	case fleetPath + "/advance":
		return []string{"actor", "at", "basis.NAME", "confirm.NAME", "digest.NAME", "wave"}
	case fleetPath + "/pause", fleetPath + "/resume", fleetPath + "/withdraw":
		return []string{"actor", "basis.NAME", "wave"}
	}
	return slices.Sorted(maps.Keys(new(order).formFields()))
}

// formTime reads the start time. A browser's field has no zone, and the page labels it as UTC.
func formTime(c echo.Context) (time.Time, error) {
	text := strings.TrimSpace(c.FormValue("at"))
	if text == "" {
		return time.Time{}, nil
	}
	for _, layout := range []string{"2006-01-02T15:04", time.RFC3339} {
		if t, err := time.Parse(layout, text); err == nil && !t.IsZero() {
			return t, nil
		}
	}
	p := usage("the start time %.40q is invalid; nothing was executed. Write a time in UTC, such as 2027-01-09T21:00", text)
	p.Field = "at"
	return time.Time{}, p
}

// decodeBody leaves into unchanged if the body is empty.
func decodeBody(c echo.Context, into any) error {
	d := json.NewDecoder(c.Request().Body)
	d.DisallowUnknownFields()
	err := d.Decode(into)
	if errors.Is(err, io.EOF) {
		return nil
	}
	if err != nil {
		return usage("the request body is not a valid command: %v", err)
	}
	if _, err := d.Token(); !errors.Is(err, io.EOF) {
		return usage("the body has more text after the JSON object; nothing was executed")
	}
	return nil
}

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
			if err := validateForm(r, formFieldsOf(c.Path())); err != nil {
				return err
			}
		}
		return next(c)
	}
}

// validateForm also rejects unknown fields: a misspelled one would be ignored.
func validateForm(r *http.Request, fields []string) error {
	if err := r.ParseForm(); err != nil {
		return usage("the form is malformed (%v); nothing was executed. URL-encode each field", err)
	}
	for _, field := range slices.Sorted(maps.Keys(r.PostForm)) {
		kind, _, named := strings.Cut(field, ".")
		if named {
			kind += ".NAME"
		}
		if !slices.Contains(fields, kind) {
			return usage("the form has the unknown field %.40q; nothing was executed. Use the fields %s, or send JSON with Content-Type: application/json", field, strings.Join(fields, ", "))
		}
		if len(r.PostForm[field]) > 1 {
			return usage("the form has the field %q more than once; nothing was executed", field)
		}
	}
	return nil
}
