import java.io.File;
import java.util.Scanner;
import kafka.raft.KafkaMetadataLog;
import kafka.raft.MetadataLogConfig;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.server.util.KafkaScheduler;

/** Opens each directory listed on standard input as Kafka 3.9 does at startup, and prints where its log ends. */
public class OpenLog {
    public static void main(String[] args) {
        var scheduler = new KafkaScheduler(1); // not started: a directory must not be touched after its result is printed
        int size = 8 << 20;
        var config = new MetadataLogConfig(size, size, Long.MAX_VALUE, -1, -1, size, size, 3_600_000, 1);
        for (var in = new Scanner(System.in); in.hasNextLine(); ) {
            String answer;
            try (var log = KafkaMetadataLog.apply(new TopicPartition("__cluster_metadata", 0), Uuid.METADATA_TOPIC_ID, new File(in.nextLine()), Time.SYSTEM, scheduler, config)) {
                answer = "epoch " + log.lastFetchedEpoch() + ", end offset " + log.endOffset().offset();
            } catch (RuntimeException e) {
                answer = "refused: " + e + ", " + e.getCause();
            }
            System.out.println(answer);
        }
    }
}
