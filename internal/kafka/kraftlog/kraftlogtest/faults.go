package kraftlogtest

// Unreplayable adds a record with a valid checksum that fences a broker which is not registered.
func (l Log) Unreplayable() Log {
	return l.appendRecord(nil, []byte{1, 7, 0, 0, 0, 0, 77, 0, 0, 0, 0, 0, 0, 0, 5, 0})
}

// NewerVersion adds a topic record in a version that no Kafka release has yet.
func (l Log) NewerVersion() Log { return l.appendRecord(nil, []byte{1, 2, 99, 0}) }
