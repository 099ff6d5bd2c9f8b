package config

import (
	"github.com/goccy/go-yaml/ast"
)

// The raw types mirror migrations.yaml key by key. Scalars stay text here and
// are judged in validation, so that all problems are found in one pass.

type rawFile struct {
	Service    rawService     `yaml:"service"`
	Migrations []rawMigration `yaml:"migrations"`
}

type rawMigration struct {
	Name      text `yaml:"name"`
	ZooKeeper struct {
		Connect text              `yaml:"connect"`
		Retire  rawRetire         `yaml:"retire"`
		Login   rawZooKeeperLogin `yaml:",inline"`
	} `yaml:"zookeeper"`
	Kafka struct {
		Version   text          `yaml:"version"`
		Bootstrap texts         `yaml:"bootstrap"`
		Login     rawKafkaLogin `yaml:",inline"`
	} `yaml:"kafka"`
	Quorum struct {
		Mode     text `yaml:"mode"`
		Listener struct {
			Name     text `yaml:"name"`
			Protocol text `yaml:"protocol"`
			Port     text `yaml:"port"`
			From     text `yaml:"configs_from"`
		} `yaml:"listener"`
		Login rawKafkaLogin `yaml:",inline"`
	} `yaml:"quorum"`
	BrokerDefaults     rawSettings `yaml:"broker_defaults"`
	ControllerDefaults rawSettings `yaml:"controller_defaults"`
	Brokers            []rawNode   `yaml:"brokers"`
	Controllers        []rawNode   `yaml:"controllers"`
	Gates              struct {
		GoodPolls    text  `yaml:"good_polls"`
		PollInterval text  `yaml:"poll_interval"`
		StepTimeout  text  `yaml:"step_timeout"`
		SyncTimeout  text  `yaml:"sync_stall_timeout"`
		MaxFactAge   text  `yaml:"max_fact_age"`
		Command      texts `yaml:"command"`

		CommandInSoak  text  `yaml:"command_in_soak"`
		CriticalGroups texts `yaml:"critical_groups"`
		CriticalTopics texts `yaml:"critical_topics"`
	} `yaml:"gates"`
	Soak []struct {
		Phase    text `yaml:"phase"`
		Duration text `yaml:"duration"`
		Policy   text `yaml:"policy"`
	} `yaml:"soak"`
	Drill struct {
		Phase          texts `yaml:"phase"`
		Kinds          texts `yaml:"kinds"`
		MaxUnavailable text  `yaml:"max_unavailable"`
	} `yaml:"drill"`
	Roll struct {
		Batch       text `yaml:"batch"`
		MaxNodes    text `yaml:"max_nodes"`
		First       text `yaml:"first"`
		RestartTime text `yaml:"restart_time"`
		Leaders     text `yaml:"leaders"`
		WarmUp      text `yaml:"warm_up"`
		OnExit      text `yaml:"on_exit"`
	} `yaml:"roll"`
	Canary struct {
		Topic    text `yaml:"topic"`
		Interval text `yaml:"interval"`
		Off      text `yaml:"off"`
	} `yaml:"canary"`
	Route     text `yaml:"route"`
	Procedure text `yaml:"procedure"`
	Upgrade   struct {
		WatchClients text `yaml:"watch_clients"`
	} `yaml:"upgrade"`
	Approve   texts       `yaml:"approve"`
	Approvals text        `yaml:"approvals"`
	Windows   *rawWindows `yaml:"windows"`
	After     texts       `yaml:"after"`
	Waivers   []struct {
		Code   text `yaml:"code"`
		Reason text `yaml:"reason"`
	} `yaml:"waivers"`
	Hooks struct {
		Freeze     texts `yaml:"freeze"`
		Thaw       texts `yaml:"thaw"`
		DryRun     texts `yaml:"dry_run"`
		BeforeNode texts `yaml:"before_node"`
		AfterNode  texts `yaml:"after_node"`
	} `yaml:"hooks"`
	Notify           rawNotify `yaml:"notify"`
	Rehearsal        text      `yaml:"rehearsal"`
	RequireRehearsal *struct {
		Within text `yaml:"within"`
	} `yaml:"require_rehearsal"`
}

// rawSettings is what *_defaults and a node have in common.
type rawSettings struct {
	Access     *rawAccess    `yaml:"access"`
	Properties text          `yaml:"properties"`
	Deliver    *rawDeliver   `yaml:"deliver"`
	RunsWith   text          `yaml:"runs_with"`
	Logs       texts         `yaml:"logs"`
	LogDirs    texts         `yaml:"log_dirs"`
	User       text          `yaml:"user"`
	JAASFile   text          `yaml:"jaas_file"`
	Settings   []rawSetting  `yaml:"settings"`
	Commands   rawCommands   `yaml:"commands"`
	Software   []rawSoftware `yaml:"software"`
}

// rawNode is an entry for one node, or for many: see nodesOf.
type rawNode struct {
	ID   texts       `yaml:"id"`
	Host texts       `yaml:"host"`
	Port text        `yaml:"port"`
	Rack texts       `yaml:"rack"`
	Own  rawSettings `yaml:",inline"` // what overrides the defaults
}

type rawSetting struct {
	Key   text            `yaml:"key"`
	Value rawSettingValue `yaml:"value"`
	Modes texts           `yaml:"modes"`
}

// rawSettingValue is a value as it is written, or where a secret one is kept.
type rawSettingValue struct {
	text   text
	secret rawSecret
}

// UnmarshalYAML takes a mapping for a secret's source, all else as text.
func (v *rawSettingValue) UnmarshalYAML(node ast.Node) error {
	switch unwrap(node).(type) {
	case *ast.MappingNode, *ast.MappingValueNode:
		return v.secret.UnmarshalYAML(node)
	}
	return v.text.UnmarshalYAML(node)
}

type rawCommands struct {
	Format  texts `yaml:"format"`
	Start   texts `yaml:"start"`
	Stop    texts `yaml:"stop"`
	Running texts `yaml:"running"`
	Kill    texts `yaml:"kill"`
	Enable  texts `yaml:"enable"`
	Disable texts `yaml:"disable"`
}
