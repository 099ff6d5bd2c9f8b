package notify

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"

	"migrator/internal/config"
)

// slackText is the payload of a Slack incoming webhook.
type slackText struct {
	Text        string `json:"text"`
	Markdown    bool   `json:"mrkdwn"`
	UnfurlLinks bool   `json:"unfurl_links"`
	UnfurlMedia bool   `json:"unfurl_media"`
}

func sendSlack(ctx context.Context, r config.Receiver, m Message) (string, error) {
	body, err := json.Marshal(slackText{Text: slackEscape(m.text())})
	if err != nil {
		return "", fmt.Errorf("encode the message: %w", err)
	}
	return post(ctx, r, http.Header{}, body)
}

// slackEscape prevents text from mentioning a channel (<!channel>) or disguising a link
// (<https://a|b>). With markup disabled, only these three characters are special.
func slackEscape(text string) string {
	return strings.NewReplacer("&", "&amp;", "<", "&lt;", ">", "&gt;").Replace(text)
}
