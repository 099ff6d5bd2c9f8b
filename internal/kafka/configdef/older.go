// Code generated from testdata/Defaults.java on Kafka 2.4 to 3.9; DO NOT EDIT.

package configdef

// olderTable has a line for each broker config of an older release that 3.9 has removed, or
// whose default it has changed: release, key, kind of change, and the older default.
const olderTable = `2.4	advertised.host.name	removed	
2.4	advertised.port	removed	
2.4	host.name	removed	
2.4	inter.broker.protocol.version	changed	2.4-IV1
2.4	listener.security.protocol.map	changed	PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT,SASL_SSL:SASL_SSL
2.4	listeners	changed	
2.4	log.message.format.version	changed	2.4-IV1
2.4	message.max.bytes	changed	1000012
2.4	port	removed	9092
2.4	principal.builder.class	changed	
2.4	quota.consumer.default	removed	9223372036854775807
2.4	quota.producer.default	removed	9223372036854775807
2.4	replica.lag.time.max.ms	changed	10000
2.4	ssl.enabled.protocols	changed	TLSv1.2,TLSv1.1,TLSv1
2.4	ssl.protocol	changed	TLS
2.4	transaction.abort.timed.out.transaction.cleanup.interval.ms	changed	60000
2.4	zookeeper.session.timeout.ms	changed	6000
2.4	zookeeper.sync.time.ms	removed	2000
2.5	advertised.host.name	removed	
2.5	advertised.port	removed	
2.5	host.name	removed	
2.5	inter.broker.protocol.version	changed	2.5-IV0
2.5	listener.security.protocol.map	changed	PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT,SASL_SSL:SASL_SSL
2.5	listeners	changed	
2.5	log.message.format.version	changed	2.5-IV0
2.5	port	removed	9092
2.5	principal.builder.class	changed	
2.5	quota.consumer.default	removed	9223372036854775807
2.5	quota.producer.default	removed	9223372036854775807
2.5	ssl.enabled.protocols	changed	TLSv1.2
2.5	ssl.protocol	changed	TLSv1.2
2.5	zookeeper.sync.time.ms	removed	2000
2.6	advertised.host.name	removed	
2.6	advertised.port	removed	
2.6	host.name	removed	
2.6	inter.broker.protocol.version	changed	2.6-IV0
2.6	listener.security.protocol.map	changed	PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT,SASL_SSL:SASL_SSL
2.6	listeners	changed	
2.6	log.message.format.version	changed	2.6-IV0
2.6	port	removed	9092
2.6	principal.builder.class	changed	
2.6	quota.consumer.default	removed	9223372036854775807
2.6	quota.producer.default	removed	9223372036854775807
2.6	zookeeper.sync.time.ms	removed	2000
2.7	advertised.host.name	removed	
2.7	advertised.port	removed	
2.7	host.name	removed	
2.7	inter.broker.protocol.version	changed	2.7-IV2
2.7	listener.security.protocol.map	changed	PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT,SASL_SSL:SASL_SSL
2.7	listeners	changed	
2.7	log.message.format.version	changed	2.7-IV2
2.7	port	removed	9092
2.7	principal.builder.class	changed	
2.7	quota.consumer.default	removed	9223372036854775807
2.7	quota.producer.default	removed	9223372036854775807
2.7	socket.connection.setup.timeout.max.ms	changed	127000
2.7	zookeeper.sync.time.ms	removed	2000
2.8	advertised.host.name	removed	
2.8	advertised.port	removed	
2.8	host.name	removed	
2.8	inter.broker.protocol.version	changed	2.8-IV1
2.8	listener.security.protocol.map	changed	PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT,SASL_SSL:SASL_SSL
2.8	listeners	changed	
2.8	log.message.format.version	changed	2.8-IV1
2.8	port	removed	9092
2.8	principal.builder.class	changed	
2.8	quota.consumer.default	removed	9223372036854775807
2.8	quota.producer.default	removed	9223372036854775807
2.8	zookeeper.sync.time.ms	removed	2000
3.0	inter.broker.protocol.version	changed	3.0-IV1
3.0	listener.security.protocol.map	changed	PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT,SASL_SSL:SASL_SSL
3.0	metadata.max.retention.bytes	changed	-1
3.0	remote.log.metadata.manager.class.name	changed	
3.0	remote.log.metadata.manager.impl.prefix	changed	
3.0	remote.log.storage.manager.impl.prefix	changed	
3.0	zookeeper.sync.time.ms	removed	2000
3.1	inter.broker.protocol.version	changed	3.1-IV0
3.1	listener.security.protocol.map	changed	PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT,SASL_SSL:SASL_SSL
3.1	metadata.max.retention.bytes	changed	-1
3.1	remote.log.metadata.manager.class.name	changed	
3.1	remote.log.metadata.manager.impl.prefix	changed	
3.1	remote.log.storage.manager.impl.prefix	changed	
3.1	zookeeper.sync.time.ms	removed	2000
3.2	inter.broker.protocol.version	changed	3.2-IV0
3.2	listener.security.protocol.map	changed	PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT,SASL_SSL:SASL_SSL
3.2	metadata.max.retention.bytes	changed	-1
3.2	remote.log.metadata.manager.class.name	changed	
3.2	remote.log.metadata.manager.impl.prefix	changed	
3.2	remote.log.storage.manager.impl.prefix	changed	
3.3	inter.broker.protocol.version	changed	3.3-IV3
3.3	listener.security.protocol.map	changed	PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT,SASL_SSL:SASL_SSL
3.3	metadata.max.retention.bytes	changed	-1
3.3	remote.log.metadata.manager.class.name	changed	
3.3	remote.log.metadata.manager.impl.prefix	changed	
3.3	remote.log.storage.manager.impl.prefix	changed	
3.4	inter.broker.protocol.version	changed	3.4-IV0
3.4	listener.security.protocol.map	changed	PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT,SASL_SSL:SASL_SSL
3.4	remote.log.metadata.manager.class.name	changed	
3.4	remote.log.metadata.manager.impl.prefix	changed	
3.4	remote.log.storage.manager.impl.prefix	changed	
3.5	group.consumer.assignors	changed	
3.5	inter.broker.protocol.version	changed	3.5-IV2
3.5	listener.security.protocol.map	changed	PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT,SASL_SSL:SASL_SSL
3.5	remote.log.metadata.manager.class.name	changed	
3.5	remote.log.metadata.manager.impl.prefix	changed	
3.5	remote.log.storage.manager.impl.prefix	changed	
3.6	group.consumer.assignors	changed	org.apache.kafka.coordinator.group.assignor.RangeAssignor
3.6	inter.broker.protocol.version	changed	3.6-IV2
3.6	listener.security.protocol.map	changed	PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT,SASL_SSL:SASL_SSL
3.7	inter.broker.protocol.version	changed	3.7-IV4
3.7	listener.security.protocol.map	changed	PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT,SASL_SSL:SASL_SSL
3.7	unstable.metadata.versions.enable	removed	false
3.8	inter.broker.protocol.version	changed	3.8-IV0
3.8	remote.log.manager.copier.thread.pool.size	changed	10
3.8	remote.log.manager.expiration.thread.pool.size	changed	10
`
