package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"migrator/internal/remote/connect"
	"migrator/internal/zkread/znodebackup"
)

// zkSession bounds how long a silent ZooKeeper member is waited for.
const zkSession = 10 * time.Second

type backupFlags struct {
	config     string
	out        string
	recipients []string
	asJSON     bool
}

func newBackupCommand() *cobra.Command {
	var f backupFlags
	cmd := &cobra.Command{
		Use:   "backup [NAME] [--config F] --out FILE",
		Short: "back up all znodes of a cluster to one compressed, checksummed file",
		Long: `backup reads every znode below the cluster's chroot (data, ACLs, versions, owners and
timestamps) into one file with mode 0600. It changes nothing and does not need the service.
The file can contain secrets, such as SCRAM credentials. Encrypt it with --recipient, or
store it where only you can read it.

The file is created only when the backup is complete; Ctrl-C leaves no file.
"zstd -dc FILE" prints it as JSON lines.`,
		Example: `  migrator backup --out payments.znodes
  migrator backup payments --config migrations.yaml --out payments.znodes.age --recipient age1...
  migrator backup verify payments.znodes
  migrator backup restore payments.znodes --select topics,configs`,
		Args: cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			ctx, stop := untilInterrupted(cmd)
			defer stop()
			return takeBackup(ctx, cmd, args, f)
		},
	}
	configFlag(cmd, &f.config)
	jsonFlag(cmd, &f.asJSON)
	pathVar(cmd.Flags(), &f.out, "out", "", "output file; it must not exist")
	cmd.Flags().StringArrayVar(&f.recipients, "recipient", nil, "encrypt for this age recipient (age1...); may be repeated")
	requireFlags(cmd, "out")
	cmd.AddCommand(newBackupVerifyCommand(), newRestoreCommand())
	return cmd
}

// backupDoc is what is said of a backup.
type backupDoc struct {
	File      string    `json:"file"`
	Encrypted bool      `json:"encrypted"`
	Proven    bool      `json:"proven"` // read back whole from the disk
	ClusterID string    `json:"cluster_id"`
	Begun     time.Time `json:"begun"`
	SHA256    string    `json:"content_sha256"` // before encryption, without the last frame
	Bytes     int64     `json:"bytes"`
	znodebackup.Tail
}

func takeBackup(ctx context.Context, cmd *cobra.Command, args []string, f backupFlags) error {
	m, err := loadMigration(cmd, f.config, args)
	if err != nil {
		return err
	}
	if _, err := os.Lstat(f.out); err == nil {
		return usagef("--out %s already exists: migrator does not overwrite a backup", f.out)
	}
	r, err := connect.Reader(m.ZooKeeper, zkSession)
	if err != nil {
		return err
	}
	defer r.Close()
	meter := startActivity(cmd.ErrOrStderr(), "Backing up ZooKeeper")
	taken, err := znodebackup.TakeFile(ctx, f.out, f.recipients, r, meter.counter("znodes"))
	meter.stop()
	if err != nil {
		return recipientUsage(err)
	}
	if len(f.recipients) == 0 {
		return verifyBackup(ctx, cmd, f.out, "", f.asJSON)
	}
	doc := describeWhole(f.out, taken)
	doc.Encrypted = true // only the holder of an identity can prove it
	return printResult(cmd.OutOrStdout(), f.asJSON, doc, describeBackup(doc))
}

func describeWhole(file string, s znodebackup.Summary) backupDoc {
	return backupDoc{File: file, ClusterID: s.ClusterID, Begun: s.Begun, SHA256: s.SHA256, Bytes: s.Bytes, Tail: s.Tail}
}

func recipientUsage(err error) error {
	var wrong *znodebackup.RecipientError
	if errors.As(err, &wrong) || errors.Is(err, znodebackup.ErrNoIdentity) {
		return usagef("%v", err)
	}
	return err
}

func newBackupVerifyCommand() *cobra.Command {
	var identity string
	var asJSON bool
	cmd := &cobra.Command{
		Use:   "verify FILE",
		Short: "verify the integrity of a backup",
		Long: `verify reads the whole file, and checks every line, the checksum of each block and the
checksum of the file. If the file is truncated or corrupted, it reports the position and
exits 1.`,
		Example: "  migrator backup verify payments.znodes\n  migrator backup verify payments.znodes.age --identity key.txt",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			ctx, stop := untilInterrupted(cmd)
			defer stop()
			file, err := pathArgument(args[0])
			if err != nil {
				return err
			}
			return verifyBackup(ctx, cmd, file, identity, asJSON)
		},
	}
	identityFlag(cmd, &identity)
	jsonFlag(cmd, &asJSON)
	return cmd
}

func identityFlag(cmd *cobra.Command, identity *string) {
	pathVar(cmd.Flags(), identity, "identity", "", "age identity file to decrypt the backup")
}

// verifyBackup reads the file, so that what is said was proven from the disk.
func verifyBackup(ctx context.Context, cmd *cobra.Command, file, identity string, asJSON bool) error {
	s, err := znodebackup.ReadFile(ctx, file, identity, nil)
	if err != nil {
		return recipientUsage(fmt.Errorf("%s: %w", file, err))
	}
	doc := describeWhole(file, s)
	doc.Proven, doc.Encrypted = true, s.Encrypted
	return printResult(cmd.OutOrStdout(), asJSON, doc, describeBackup(doc))
}

func describeBackup(d backupDoc) string {
	var b strings.Builder
	state := "whole"
	if !d.Proven {
		state = "written and encrypted; verify it with: migrator backup verify --identity FILE"
	}
	fmt.Fprintf(&b, "%s: %s: %d znodes of cluster %s, read %s, %d KiB\n", d.File, state, d.Znodes, d.ClusterID, d.Begun.Format(time.RFC3339), (d.Bytes+1023)/1024)
	fmt.Fprintf(&b, "  SHA-256 of the content: %s\n", d.SHA256)
	if d.Unreadable > 0 {
		fmt.Fprintf(&b, "  %d znodes could not be read for lack of permissions: their data is not in the backup\n", d.Unreadable)
	}
	if d.Moved == 0 {
		fmt.Fprintf(&b, "  nothing changed during the backup: it is the tree at zxid 0x%x\n", d.FromZxid)
		return b.String()
	}
	fmt.Fprintf(&b, "  %d znodes changed during the backup (zxid 0x%x to 0x%x), including %s\n", d.Moved, d.FromZxid, d.ToZxid, strings.Join(d.Moving[:min(3, len(d.Moving))], ", "))
	return b.String()
}
