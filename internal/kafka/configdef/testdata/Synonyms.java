import java.util.TreeSet;
import org.apache.kafka.server.config.ServerTopicConfigSynonyms;

/** Prints the broker configs that are the default of a topic config, one per line. See synonyms.go. */
public class Synonyms {
    public static void main(String[] none) {
        TreeSet<String> names = new TreeSet<>();
        ServerTopicConfigSynonyms.ALL_TOPIC_CONFIG_SYNONYMS.values().forEach(all -> all.forEach(one -> names.add(one.name())));
        names.forEach(System.out::println);
    }
}
