import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/** Sends each line PARTITION:VALUE, and exits with 1 if a record failed. Usage: LineProducer TOPIC KEY=VALUE... */
public class LineProducer {
    public static void main(String[] args) throws Exception {
        Properties configs = new Properties();
        for (int i = 1; i < args.length; i++) {
            String[] pair = args[i].split("=", 2);
            configs.put(pair[0], pair[1]);
        }
        AtomicInteger failures = new AtomicInteger();
        try (var producer = new KafkaProducer<>(configs, new StringSerializer(), new StringSerializer());
             var input = new BufferedReader(new InputStreamReader(System.in))) {
            for (String line; (line = input.readLine()) != null; ) {
                String[] fields = line.split(":", 2);
                producer.send(new ProducerRecord<>(args[0], Integer.valueOf(fields[0]), null, fields[1]), (metadata, error) -> {
                    if (error != null && failures.incrementAndGet() == 1) {
                        error.printStackTrace();
                    }
                });
            }
        }
        System.exit(Math.min(failures.get(), 1));
    }
}
