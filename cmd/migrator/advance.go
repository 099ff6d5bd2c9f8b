package main

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"migrator/internal/base/humanize"
	"migrator/internal/base/limit"
	"migrator/internal/base/sanitize"
	"migrator/internal/engine/commands"
	"migrator/internal/engine/status"
	"migrator/internal/server/client"
	"migrator/internal/server/statusdoc"
)

type advanceFlags struct {
	order client.Command
	at    string
	wait  bool
	json  bool
}

func newAdvanceCommand() *cobra.Command {
	var f advanceFlags
	cmd := &cobra.Command{
		Use:   "advance [NAME]",
		Short: "approve and start the plan that status shows",
		Long: `advance approves one plan, identified by its digest. At a terminal it prints the plan and
prompts for confirmation. In a script it requires --digest; without it, advance prints the
plan and its digest and exits 4. Exit code 0 means that the plan has started or is
scheduled. An irreversible plan, such as finalize, also requires the migration's name,
typed at the prompt or passed as --confirm.

A plan is scheduled if --at, a change window or another cluster keeps it from starting
now. Its gates are evaluated again at the start, and a changed digest cancels the approval.
Approving a plan again never resumes it or moves its start.`,
		Example: `  migrator advance
  migrator advance payments --digest 3f2a... --wait
  migrator advance payments --at 2027-01-09T22:00+01:00
  migrator advance payments --digest 9c1b... --confirm payments`,
		Args: cobra.MaximumNArgs(1),
		RunE: forMigration(func(cmd *cobra.Command, c *client.Client, name string) error { return advance(cmd, c, name, f) }),
	}
	serverFlag(cmd)
	jsonFlag(cmd, &f.json)
	allFlag(cmd)
	cmd.Flags().StringVar(&f.order.Digest, "digest", "", "digest of the plan that you reviewed")
	cmd.Flags().StringVar(&f.order.Confirm, "confirm", "", "the migration's name, to confirm an irreversible plan")
	cmd.Flags().StringVar(&f.at, "at", "", "start the plan at this `time`, such as 2027-01-09T22:00+01:00, or within an hour after it")
	cmd.Flags().BoolVar(&f.wait, "wait", false, waitUsage)
	return cmd
}

func advance(cmd *cobra.Command, c *client.Client, name string, f advanceFlags) error {
	if cmd.Flags().Changed("at") {
		var err error
		if f.order.At, err = parseStart(f.at); err != nil {
			return err
		}
	}
	if f.order.Digest == "" {
		var err error
		if f.order, err = chooseDigest(cmd, c, name, f); err != nil {
			return err
		}
	}
	f.order.Actor = whoAmI()
	if err := sendConfirmed(cmd, c.Advance, name, f, "This plan cannot be undone."); err != nil {
		return explain(cmd, c, name, err)
	}
	return reportApproval(cmd, c, name, f)
}

// reportApproval prints the status after an approval. With --wait, it first follows a plan that has all its approvals.
func reportApproval(cmd *cobra.Command, c *client.Client, name string, f advanceFlags) error {
	now, err := c.Status(cmd.Context(), name)
	if err != nil {
		return err
	}
	if !f.wait || now.Approvals.Half(f.order.Digest) {
		return errors.Join(sayResult(cmd, now, f.json), halfway(now, f.order.Digest))
	}
	last, err := follow(cmd, c, name)
	if err != nil {
		return err
	}
	return errors.Join(sayResult(cmd, last, f.json), endOfWait(last, last.Completed(f.order.Digest)))
}

// parseStart requires an offset, because the operator, the service and the windows may have three time zones.
func parseStart(text string) (time.Time, error) {
	for _, layout := range []string{time.RFC3339, "2006-01-02T15:04Z07:00"} {
		if t, err := time.Parse(layout, strings.Replace(strings.TrimSpace(text), " ", "T", 1)); err == nil {
			return t, nil
		}
	}
	return time.Time{}, usagef("--at %q: write a date and a time with its offset, such as 2027-01-09T22:00+01:00 or 2027-01-09T21:00Z", text)
}

// chooseDigest shows the plan; a person at a terminal may approve it.
func chooseDigest(cmd *cobra.Command, c *client.Client, name string, f advanceFlags) (client.Command, error) {
	s, err := c.Status(cmd.Context(), name)
	if err != nil {
		return f.order, err
	}
	if s.Plan == nil {
		if err := sayPlanless(cmd.OutOrStdout(), s, f.json); err != nil {
			return f.order, err
		}
		return f.order, &answered{code: exitRefused, text: "no plan is ready for approval: " + cmp.Or(s.Detail, s.Story.Headline)}
	}
	if f.json {
		if err := printJSON(cmd.OutOrStdout(), planDoc{s.Plan}); err != nil {
			return f.order, err
		}
		return f.order, &answered{code: exitWaiting}
	}
	if err := presentPlan(cmd, name, s.Plan); err != nil {
		return f.order, err
	}
	approval := s.Command(commands.Approve, "")
	f.order.Digest, f.order.Basis = s.Plan.Digest, approval.Basis
	switch {
	case s.Plan.Running:
		return f.order, &answered{code: exitWaiting, text: "this plan is already approved: " + approval.WhyNot}
	case !canPrompt(cmd):
		return f.order, &answered{code: exitWaiting, text: fmt.Sprintf("not started: approve it with --digest %s%s", s.Plan.Digest, needsName(s))}
	case !approval.Possible:
		return f.order, &answered{code: exitRefused, text: "the plan cannot be approved now: " + approval.WhyNot}
	}
	confirm, err := ask(cmd, s)
	f.order.Confirm = confirm
	return f.order, err
}

func sayPlanless(w io.Writer, s status.Status, asJSON bool) error {
	if asJSON {
		return printJSON(w, planDoc{})
	}
	return printStatuses(w, []status.Status{s})
}

func needsName(s status.Status) string {
	if !s.Plan.Final() {
		return ""
	}
	return " --confirm " + s.Name
}

// ask takes yes for an ordinary plan and the name for one without a way back.
func ask(cmd *cobra.Command, s status.Status) (confirm string, err error) {
	verb := "start"
	if s.Plan.Hold != nil || cmd.Flags().Changed("at") {
		verb = "schedule"
	}
	word, question := "yes", humanize.Capitalize(verb)+" this plan? Type yes: "
	if s.Plan.Final() {
		word, question = s.Name, "This cannot be undone. Type the migration's name to "+verb+" it: "
	}
	if err := askFor(cmd, word, question); err != nil {
		return "", err
	}
	if s.Plan.Final() {
		return word, nil
	}
	return "", nil
}

// askFor wants exactly this word.
func askFor(cmd *cobra.Command, word, question string) error {
	return promptLine(cmd, question, func(line string) bool { return line == word })
}

// promptLine prompts for one line, which must be accepted.
func promptLine(cmd *cobra.Command, question string, accepts func(line string) bool) error {
	// What was typed while the command ran, such as a second Enter or a pasted line, answers no question.
	if in, isFile := cmd.InOrStdin().(*os.File); isFile && isTerminal(in) {
		if err := discardInput(int(in.Fd())); err != nil {
			return fmt.Errorf("discard the input from before the prompt: %w", err)
		}
	}
	out := newScreen(cmd.ErrOrStderr())
	out.paragraph(plain, question)
	fmt.Fprint(cmd.ErrOrStderr(), strings.TrimSuffix(out.take(), "\n")+" ")
	line, err := bufio.NewReader(limit.Answer.Reader(cmd.InOrStdin())).ReadString('\n')
	if err != nil && !errors.Is(err, io.EOF) {
		return fmt.Errorf("read the response: %w", err)
	}
	if !accepts(strings.TrimSpace(line)) {
		return &answered{code: exitWaiting, text: "the response is not the requested text; nothing was started"}
	}
	return nil
}

// explain prints the gates behind a refusal.
func explain(cmd *cobra.Command, c *client.Client, name string, cause error) error {
	var refusal *client.Refusal
	if !errors.As(cause, &refusal) || refusal.Code != "gates" {
		return cause
	}
	s, err := c.Status(cmd.Context(), name)
	if err != nil {
		return errors.Join(cause, err)
	}
	var b strings.Builder
	writeGates(&b, s.Gates)
	_, err = io.WriteString(cmd.ErrOrStderr(), sanitize.Lines(b.String()))
	return errors.Join(cause, err)
}

func sayResult(cmd *cobra.Command, s status.Status, asJSON bool) error {
	if asJSON {
		return printJSON(cmd.OutOrStdout(), statusdoc.Of(s))
	}
	out := newScreen(cmd.OutOrStdout())
	out.paragraph(plain, fmt.Sprintf("%s: %s, %s: %s", s.Name, s.Position(), s.State(), s.Story.Headline))
	return out.flush()
}

// halfway: the approval counts, and the plan waits for another person's.
func halfway(s status.Status, digest string) error {
	if !s.Approvals.Half(digest) {
		return nil
	}
	return &answered{code: exitWaiting, text: "not started yet: " + s.Approvals.Text()}
}

// endOf returns the error for a blocked migration.
func endOf(s status.Status) error {
	if s.RunStatus != status.Blocked {
		return nil
	}
	text := s.Story.Headline
	if s.Blocked != nil {
		text = "blocked: " + s.Blocked.What + "; " + s.Blocked.ToDo
	}
	return &answered{code: exitRefused, text: text}
}
