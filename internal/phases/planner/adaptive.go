package planner

import (
	"cmp"
	"slices"
	"time"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/restartorder"
)

// pace adds what migrations.yaml asks of each step of a rolling restart of brokers.
func (b *Builder) pace(steps []plan.Step) {
	m := b.In.Migration
	if m.Roll.ReturnsLeaders() {
		for i, s := range steps {
			steps[i].Actions = append(s.Actions, plan.Action{ID: "return-leaders", Kind: plan.ReturnLeaders, Stage: lastStage(s.Actions) + 1, Delay: b.warmUp()})
			if slices.Contains(s.Before, gates.DualWrite) { // ZooKeeper-mode brokers learn of new leaders only through it
				steps[i].Done = append(slices.Clip(s.Done), gates.DualWrite)
			}
		}
	}
	if m.Roll.Batch != config.Adaptive || len(steps) == 0 {
		return
	}
	batches, maxBatch, sizes := b.forecast(m, steps[0], brokersOf(steps)), m.Roll.MaxBatch(len(m.Inventory().Brokers)), map[int32]int{}
	for _, batch := range batches {
		for _, id := range batch {
			sizes[id] = len(batch)
		}
	}
	for i, s := range steps {
		if !b.restartsAlone(s.Batch[0]) {
			steps[i].MaxBatch, steps[i].ExpectedBatch = maxBatch, sizes[s.Batch[0]]
		}
	}
	warn(&steps[0], "The batches are adaptive: up to %d brokers that share no partition restart together. The estimate assumes %d batches. Under load, there can be up to %d.", maxBatch, len(batches), len(steps))
}

// warmUp does not delay a revert.
func (b *Builder) warmUp() time.Duration {
	if b.In.Plan.Reverts() {
		return 0
	}
	return b.In.Migration.Roll.WarmUp
}

func brokersOf(steps []plan.Step) (ids []int32) {
	for _, s := range steps {
		ids = append(ids, s.Batch...)
	}
	return ids
}

// restartsAlone reports that an operator restarts the broker, or that its restart makes a partition unavailable.
func (b *Builder) restartsAlone(id int32) bool {
	n, _ := b.In.Migration.Node(id)
	impact, err := b.impact([]int32{id})
	return n.Access.IsManual() || err != nil || len(impact) > 0
}

// forecast returns the batches in which these brokers are expected to restart. step is any step of their rolling restart.
func (b *Builder) forecast(m config.Migration, step plan.Step, brokers []int32) (batches [][]int32) {
	if m.Roll.Batch != config.Adaptive {
		for _, nodes := range restartorder.Batches(m, b.In.Snapshot, cluster.Broker) {
			var batch []int32
			for _, n := range nodes {
				if slices.Contains(brokers, n.ID) {
					batch = append(batch, n.ID)
				}
			}
			if len(batch) > 0 {
				batches = append(batches, batch)
			}
		}
		return batches
	}
	var together []int32
	slowStops := restartorder.StopDelay(step, b.In.Snapshot) > 0
	for i, id := range brokers {
		if slowStops || b.restartsAlone(id) || i == len(brokers)-1 { // usually the controller
			batches = append(batches, []int32{id})
		} else {
			together = append(together, id)
		}
	}
	partitions, _ := b.In.Snapshot.Partitions().Get()
	layout := restartorder.NewLayout(partitions, restartorder.Racks(m, b.In.Snapshot), m.Roll.MaxBatch(len(m.Inventory().Brokers)))
	return append(batches, layout.Forecast(together)...)
}

// Choice is the estimate for a plan's broker restarts with one value of roll.batch.
type Choice struct {
	Batch   string  `json:"batch"`
	Batches int     `json:"batches"`
	Seconds float64 `json:"expected_seconds"` // 0 if that is unknown
}

// Choices compares the values of roll.batch. It is empty if they make no difference.
func Choices(in Inputs, p plan.Plan) (out []Choice) {
	b := Builder{In: in}
	rolls, each := map[cluster.Mode][]plan.Step{}, 0.0
	for _, s := range p.Steps {
		if b.restartsBrokers(s) {
			rolls[s.Mode], each = append(rolls[s.Mode], s), *cmp.Or(s.Expected, new(0.0))
		}
	}
	for _, batch := range []string{"node", "rack", config.Adaptive} {
		m, c := in.Migration, Choice{Batch: batch}
		m.Roll.Batch = batch
		for _, steps := range rolls {
			c.Batches += len(b.forecast(m, steps[0], brokersOf(steps)))
		}
		c.Seconds = each * float64(c.Batches)
		out = append(out, c)
	}
	if !slices.ContainsFunc(out, func(c Choice) bool { return c.Batches != out[0].Batches }) {
		return nil
	}
	return out
}
