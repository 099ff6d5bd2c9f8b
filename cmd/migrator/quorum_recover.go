package main

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"migrator/internal/config/secrets"
	"migrator/internal/configgen"
	"migrator/internal/datadir/journal"
	"migrator/internal/phases/digests"
	"migrator/internal/recovery"
	"migrator/internal/recovery/recoveryrun"
	"migrator/internal/server/detect"
)

const approvalHelp = `

The command shows a plan first. At a terminal, approve it by typing each confirmation
sentence. In a script, pass --digest and one --confirm per sentence. Every step is
journaled, so the same command resumes after a failure or an interruption.

Stop "migrator serve" first. Broker restarts run gates.command and the hooks of
migrations.yaml, and its receivers are notified. --emergency overrides the service
check, gates.command and failing hooks.

Exit codes: 0 done; 1 a step failed; 3 refused; 4 the plan needs approval.`

func newQuorumRecoverCommand() *cobra.Command {
	return repairCommand(recovery.VerbRecover, recovery.Recover, &cobra.Command{
		Short: "recover a controller quorum that has permanently lost its majority",
		Long: `recover backs up the surviving controllers, finds the newest metadata log on controllers
and brokers, and starts one controller with that log as the only voter. The other
survivors and the new controllers in migrations.yaml then join one at a time, and the
brokers' voter lists are updated.

recover refuses to run while a majority still has its metadata logs, a lost node accepts
connections, or a broker still receives new metadata. Leave the brokers running.

If a recovery fails before its quorum has committed anything, --abort restores the
backups, so that you can plan again.` + approvalHelp,
		Example: "  migrator quorum recover payments\n  migrator quorum recover payments --abort",
	})
}

func newQuorumReturnCommand() *cobra.Command {
	return repairCommand(recovery.VerbReturn, recovery.Return, &cobra.Command{
		Short: "add lost, repaired or new controllers to a working quorum",
		Long: `rejoin makes the controllers in migrations.yaml the voters of the quorum. The old metadata
log of a lost controller is moved aside. Changes that only this log contains are listed,
so that you can repeat them. Failed voters that are no longer in the file are removed.

Brokers whose voter list is incomplete restart one at a time. On a dynamic quorum, they
restart only if their bootstrap list has too few live voters. To replace a single failed
controller, use "migrator quorum replace".` + approvalHelp,
		Example: "  migrator quorum rejoin payments\n  migrator quorum rejoin payments --dynamic",
	})
}

func newQuorumReplaceCommand() *cobra.Command {
	return repairCommand(recovery.VerbReplace, recovery.Replace, &cobra.Command{
		Short: "replace one failed controller while the quorum still has its majority",
		Long: `replace rebuilds one failed controller from the leader's metadata log, on its old host
or on the host that migrations.yaml now lists for it. Other failed controllers are not
touched. Any old metadata log is moved aside, never deleted.

Keep the ID if you can. With --with, the old ID stays registered and can block later
metadata version upgrades.

On a static quorum, a new ID or address restarts all controllers and brokers. On a dynamic
quorum, brokers are not restarted while their bootstrap lists name enough live voters.` + approvalHelp,
		Example: "  migrator quorum replace payments --node 103\n  migrator quorum replace payments --node 103 --with 104",
	})
}

func newQuorumRestartCommand() *cobra.Command {
	return repairCommand(recovery.VerbRestart, recovery.RestartStalled, &cobra.Command{
		Short: "restart the controllers of a quorum that is running but commits nothing",
		Long: `restart is for the verdict "wedged". It starts stopped voters, and then restarts the
others one at a time: unresponsive ones first, the leader last. Once the quorum commits
again, only hung controllers are restarted. No metadata log or file is changed.

restart refuses to run if a voter's host cannot be inspected, a voter could not safely
start again, or a start could finalize a migration.` + approvalHelp,
		Example: "  migrator quorum restart payments",
	})
}

// repair is one run of recover, rejoin, replace or restart.
type repair struct {
	cmd     *cobra.Command
	verb    string
	build   func(recovery.Survey, recovery.Options) (recovery.Plan, error)
	target  quorumTarget
	service detect.Service

	opts             recovery.Options
	digest           string
	confirmed        []string
	replan, asJSON   bool
	abort, emergency bool
}

// repairDoc is the --json output of a repair.
type repairDoc struct {
	Plan   recovery.Plan `json:"plan"`
	Done   []string      `json:"done"`   // details of each completed step
	Health *healthDoc    `json:"health"` // health after the plan has run
}

// proposalDoc is the repairDoc of a plan that has not been approved yet.
type proposalDoc struct {
	repairDoc
	Losses []recovery.Loss `json:"losses"`
}

func repairCommand(verb string, build func(recovery.Survey, recovery.Options) (recovery.Plan, error), cmd *cobra.Command) *cobra.Command {
	var f quorumFlags
	r := repair{cmd: cmd, verb: verb, build: build}
	cmd.Use, cmd.Args = recovery.Command(verb)+" [NAME]", cobra.MaximumNArgs(1)
	cmd.RunE = func(cmd *cobra.Command, args []string) (err error) {
		if r.target, err = f.target(cmd, args); err != nil {
			return err
		}
		if r.abort && (r.replan || r.opts.Dynamic || len(r.opts.Lost) > 0) {
			return usagef("--abort cannot be combined with --replan, --lost or --dynamic: abort first, then plan again")
		}
		if r.service, err = r.findService(); err != nil {
			return err
		}
		r.opts.Which = r.target.selector
		if !cmd.Flags().Changed("with") {
			r.opts.With = r.opts.Node
		}
		err = r.run()
		if refusal, refused := errors.AsType[*recovery.Refusal](err); refused && r.asJSON {
			return errors.Join(err, printJSON(cmd.OutOrStdout(), map[string]any{"refusal": refusal}))
		}
		return err
	}
	f.addNameFlags(cmd)
	if verb == recovery.VerbReplace {
		cmd.Use += " --node ID [--with ID]"
		cmd.Flags().Int32Var(&r.opts.Node, "node", 0, "ID of the failed controller")
		cmd.Flags().Int32Var(&r.opts.With, "with", 0, "ID of its replacement in migrations.yaml (default: the same ID)")
	} else if verb != recovery.VerbRestart {
		cmd.Flags().Int32SliceVar(&r.opts.Lost, "lost", nil, "IDs of controllers to treat as permanently lost, regardless of what their hosts report")
		cmd.Flags().BoolVar(&r.opts.Dynamic, "dynamic", false, "end with a dynamic quorum (Kafka 4.1 and later); this cannot be undone")
	}
	cmd.Flags().StringVar(&r.digest, "digest", "", "approve the plan with this digest")
	cmd.Flags().StringArrayVar(&r.confirmed, "confirm", nil, "a confirmation sentence that the plan requires; repeat the flag for each")
	cmd.Flags().BoolVar(&r.replan, "replan", false, "discard an unfinished plan, and plan again from the current state")
	cmd.Flags().BoolVar(&r.emergency, "emergency", false, "skip gates.command, ignore failing hooks and a running service; recorded in the journal")
	if verb == recovery.VerbRecover {
		cmd.Flags().BoolVar(&r.abort, "abort", false, "undo an unfinished recovery whose quorum has committed nothing")
	}
	serverFlag(cmd)
	jsonFlag(cmd, &r.asJSON)
	return cmd
}

func (t quorumTarget) journal() (*recoveryrun.Journal, error) {
	if t.dir == "" {
		return nil, usagef("there is no home directory for the journal: specify --data DIR, and use the same directory every time")
	}
	j, err := recoveryrun.Open(t.dir, whoAmI())
	if errors.Is(err, journal.ErrLocked) {
		return nil, recovery.Refuse("a `migrator quorum recover`, `rejoin`, `replace` or `restart` for %s is running on this host: wait for it to finish", t.cluster.Name)
	}
	return j, err
}

func (r *repair) run() error {
	j, err := r.target.journal()
	if err != nil {
		return err
	}
	defer func() { _ = j.Close() }()
	_ = secrets.Fill(r.cmd.Context(), r.target.cluster) // a missing secret is reported when a file needs it
	last := j.Last()
	switch {
	case r.abort && (!last.Open() || last.Plan.Aborts == ""):
		if err := r.planAbort(last); err != nil {
			return err
		}
	case last.Open() && !r.replan:
		if last.Plan.Verb != r.verb || r.namesOtherNode(last.Plan) || r.digest != "" && !digests.Match(r.digest, last.Plan.Digest) {
			return recovery.Refuse("plan %s is unfinished: resume it with %s, or replace it with --replan", last.Plan.Digest, r.target.selector.Command(recovery.Command(last.Plan.Verb)).Code())
		}
		r.printProgress(fmt.Sprintf("Resuming plan %s, which %s approved at %s.", last.Plan.Digest, last.By, last.At.UTC().Format(time.RFC3339)))
		return r.resume(j)
	case last.Open() && recovery.Abortable(last.Plan, len(last.Details)):
		fmt.Fprintf(r.cmd.ErrOrStderr(), "--replan does not undo the unfinished recovery %s. %s\n", last.Plan.Digest, r.target.checker().AbortHint())
	}
	p, err := r.plan()
	if err != nil {
		return err
	}
	if len(p.Steps) == 0 {
		return errors.Join(j.Abandon(), r.printPlan(p))
	}
	if p, err = r.requireApproval(p); err != nil {
		return err
	}
	if !r.emergency {
		if err := r.refuseRunningService(); err != nil {
			return err
		}
	}
	if err := j.Approve(p); err != nil {
		return err
	}
	return r.executePlan(j)
}

func (r *repair) resume(j *recoveryrun.Journal) (err error) {
	if r.emergency || j.Last().Emergency != nil {
		r.printProgress(recovery.EmergencyNote)
		err = j.Override()
	} else {
		err = r.refuseRunningService()
	}
	if err != nil {
		return err
	}
	return r.executePlan(j)
}

// namesOtherNode reports whether the command line requests a different replacement than p.
func (r *repair) namesOtherNode(p recovery.Plan) bool {
	return r.cmd.Flags().Changed("node") && !slices.Equal(p.Replaces, []int32{r.opts.Node, r.opts.With})
}

func (r *repair) plan() (recovery.Plan, error) {
	if r.verb == recovery.VerbReplace && !r.cmd.Flags().Changed("node") {
		return recovery.Plan{}, usagef("name the failed controller with --node ID; %s shows which one has failed", r.target.selector.Command("status").Code())
	}
	fmt.Fprintln(r.cmd.ErrOrStderr(), "Querying the controllers and reading every node. Nothing is changed.")
	defer startActivityAfter(r.cmd.ErrOrStderr(), "Planning", quietFor).stop()
	s, err := r.target.reader.Survey(r.cmd.Context())
	if err == nil {
		s.Seen, err = recoveryrun.LastSeen(r.target.dir)
	}
	if err != nil {
		return recovery.Plan{}, err
	}
	if s.Observation.Kind != configgen.StaticQuorum || r.opts.Dynamic {
		r.opts.Bootstrap = r.target.reader.BootstrapLists(r.cmd.Context())
	}
	p, err := r.build(s, r.opts)
	if err != nil || len(p.Steps) == 0 {
		return p, err
	}
	if p.MayDiscardDirectChanges(s.Observation) {
		changes, unknown := readDirectChanges(r.cmd.Context(), r.target.cluster)
		p = recovery.WithDirectChanges(p, changes, unknown)
	}
	if evidence := r.service.Detect(r.cmd.Context()); evidence != "" {
		p.Found = append(p.Found, "`migrator serve` is running: "+evidence+". Stop it before you approve this plan.")
	}
	return recovery.WithPolicy(p, r.target.cluster, r.emergency), nil
}

func (r *repair) printProgress(line string) {
	to := r.cmd.OutOrStdout()
	if r.asJSON {
		to = r.cmd.ErrOrStderr()
	}
	_ = printText(to, line+"\n") // a disconnected terminal must not interrupt a step
}

func (r *repair) executePlan(j *recoveryrun.Journal) error {
	ctx, stop := untilInterrupted(r.cmd)
	defer stop()
	announceEnd := r.announceStart(ctx, j.Last())
	err := j.Resume(ctx, r.target.cluster, r.target.selector, r.printProgress)
	if announceEnd(err); err != nil {
		return fmt.Errorf("%w\nThe plan is unfinished, and nodes may be stopped. Do not start any node unless the step asks for it. %s", err, r.nextAfterFailure(j.Last()))
	}
	doc, err := r.target.health(ctx)
	if err != nil {
		return err
	}
	if r.asJSON {
		return printJSON(r.cmd.OutOrStdout(), repairDoc{j.Last().Plan, j.Last().Details, &doc})
	}
	var b strings.Builder
	b.WriteString("\nDone.\n\n" + doc.text())
	writeList(&b, "Remaining manual steps", j.Last().Plan.Left)
	return printText(r.cmd.OutOrStdout(), b.String())
}
