package example;

/** A metrics reporter that is also a Java agent. */
public class Reporter extends org.apache.kafka.common.metrics.JmxReporter {
    public static void premain(String options) {}

    @Override
    public void init(java.util.List<org.apache.kafka.common.metrics.KafkaMetric> metrics) {}

    @Override
    public void metricChange(org.apache.kafka.common.metrics.KafkaMetric metric) {}
}
