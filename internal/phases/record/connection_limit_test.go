package record

import (
	"reflect"
	"testing"

	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/kraftlog"
)

func TestLimit_RestoresPreviousValuesButKeepsNewerOnes(t *testing.T) {
	limit := Limit{Previous: map[string]string{"max.connections": "500", "max.connections.per.ip": "50"}}
	inLog := map[string]string{"max.connections": "7000", "max.connections.per.ip": "0", cluster.LimitMarkKey: cluster.LimitMark}
	got := limit.Undo(facts.Log{Image: kraftlog.Image{BrokerConfigs: map[int32]map[string]string{2: inLog}}}, 2)
	want := map[string]*string{"max.connections": new("7000"), "max.connections.per.ip": new("50"), cluster.LimitMarkKey: nil}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
