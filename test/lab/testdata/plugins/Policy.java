package example;

/** A policy whose superclass Kafka 4.0 removed. */
public class Policy extends org.apache.kafka.clients.producer.UniformStickyPartitioner implements org.apache.kafka.server.policy.CreateTopicPolicy {
    @Override
    public void validate(RequestMetadata request) {}
}
