package main

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"migrator/internal/base/cmdline"
	"migrator/internal/base/sanitize"
	"migrator/internal/phases/digests"
	"migrator/internal/recovery"
	"migrator/internal/recovery/recoveryrun"
)

// requireApproval returns the current plan if the operator has approved exactly that plan.
func (r *repair) requireApproval(p recovery.Plan) (recovery.Plan, error) {
	if r.digest == "" {
		if err := r.printPlan(p); err != nil {
			return p, err
		}
		if r.asJSON || !canPrompt(r.cmd) {
			return p, &answered{code: exitWaiting, text: "not started. If every sentence is true, approve it with:\n  " + r.approvalCommand(p)}
		}
		fmt.Fprintln(r.cmd.ErrOrStderr(), "\nType each sentence only if it is true. Any other input cancels the plan.")
		for _, sentence := range slices.Concat(p.Sentences, []string{r.finalVerb() + " " + r.target.cluster.Name}) {
			if err := promptFor(r.cmd, sentence); err != nil {
				return p, err
			}
		}
		r.digest, r.confirmed = p.Digest, p.Sentences
		var err error
		if p, err = r.plan(); err != nil { // the state may change while the operator verifies that hosts are off
			return p, err
		}
	}
	if !digests.Match(r.digest, p.Digest) {
		return p, recovery.RefuseAs(recovery.PlanChanged, "%s: the plan is now %s. Nothing was started. Run the command without --digest to review it", digests.Mismatch(r.digest), p.Digest)
	}
	for _, sentence := range p.Sentences {
		if !slices.Contains(r.confirmed, sentence) {
			return p, &answered{code: exitWaiting, text: "not started. If this statement is true, add " + cmdline.New("--confirm %v", sentence).String()}
		}
	}
	return p, nil
}

// promptFor shows the text to type on a line of its own, unwrapped, so that it can be copied.
func promptFor(cmd *cobra.Command, text string) error {
	fmt.Fprintf(cmd.ErrOrStderr(), "\n  %s\n", sanitize.Line(text))
	return promptLine(cmd, ">", func(typed string) bool { return typed == text })
}

// finalVerb is the verb that an operator types last.
func (r *repair) finalVerb() string {
	if r.abort {
		return "abort"
	}
	return recovery.Command(r.verb)
}

// approvalCommand returns the command line that approves and starts p.
func (r *repair) approvalCommand(p recovery.Plan) string {
	var flags []string
	if r.verb == recovery.VerbReplace {
		flags = append(flags, "--node", fmt.Sprint(r.opts.Node))
	}
	if r.opts.With != r.opts.Node {
		flags = append(flags, "--with", fmt.Sprint(r.opts.With))
	}
	for _, id := range r.opts.Lost {
		flags = append(flags, "--lost", fmt.Sprint(id))
	}
	if r.opts.Dynamic {
		flags = append(flags, "--dynamic")
	}
	if r.replan {
		flags = append(flags, "--replan")
	}
	if r.abort {
		flags = append(flags, "--abort")
	}
	if r.emergency {
		flags = append(flags, "--emergency")
	}
	if r.cmd.Flags().Changed("server") {
		flags = append(flags, "--server", r.service.Server)
	}
	flags = append(flags, "--digest", p.Digest)
	for _, sentence := range p.Sentences {
		flags = append(flags, "--confirm", sentence)
	}
	return r.target.selector.Command(recovery.Command(r.verb), flags...).String()
}

func (r *repair) printPlan(p recovery.Plan) error {
	if r.asJSON {
		return printJSON(r.cmd.OutOrStdout(), proposalDoc{repairDoc{Plan: p}, append([]recovery.Loss{}, p.Losses...)})
	}
	var b strings.Builder
	switch {
	case len(p.Steps) == 0 && p.Aborts != "":
		fmt.Fprintf(&b, "%s: recovery %s is aborted. It had not changed any metadata log or file.\n", r.target.cluster.Name, p.Aborts)
	case len(p.Steps) == 0:
		fmt.Fprintf(&b, "%s: there is no controller to add, and no voter list needs a change.\n", r.target.cluster.Name)
	default:
		fmt.Fprintf(&b, "%s: plan to %s, digest %s\n\nSteps\n", r.target.cluster.Name, p.Title(), p.Digest)
	}
	for i, step := range p.Steps {
		fmt.Fprintf(&b, "  %2d. %s\n", i+1, step.Text)
		for line := range strings.Lines(step.Diff) {
			if line[0] == '+' || line[0] == '-' && !strings.HasPrefix(line, "--- ") {
				b.WriteString(recoveryrun.Indented(strings.TrimPrefix(line, "+++ ")) + "\n")
			}
		}
	}
	// Print the information that the operator needs for the decision last, next to the prompt.
	writeList(&b, "Found", p.Found)
	for _, held := range p.Held {
		writeList(&b, fmt.Sprintf("Node %d", held.Node), append([]string{held.Note}, prefixEntries("", held.Changes)...))
	}
	writeList(&b, "Consequences", p.Price)
	writeList(&b, "Remaining manual steps", p.Left)
	return printText(r.cmd.OutOrStdout(), b.String())
}
