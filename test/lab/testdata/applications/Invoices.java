import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.state.Stores;

/** Copies orders to invoices exactly once, through a repartition topic and a store. Arguments: BOOTSTRAP DIRECTORY. */
public class Invoices {
    public static void main(String[] args) throws InterruptedException {
        Properties config = new Properties();
        config.put("bootstrap.servers", args[0]);
        config.put("state.dir", args[1]);
        config.put("application.id", "streams");
        config.put("processing.guarantee", "exactly_once_v2");
        config.put("commit.interval.ms", "1000");
        config.put("replication.factor", "3");
        config.put("default.key.serde", Serdes.StringSerde.class);
        config.put("default.value.serde", Serdes.StringSerde.class);
        StreamsBuilder builder = new StreamsBuilder();
        builder.<String, String>stream("orders").repartition()
            .toTable(Materialized.as(Stores.inMemoryKeyValueStore("orders"))).toStream().to("invoices");
        new KafkaStreams(builder.build(), config).start();
        Thread.currentThread().join();
    }
}
