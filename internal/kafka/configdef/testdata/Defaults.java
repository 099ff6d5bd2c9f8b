import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;
import org.apache.kafka.common.config.ConfigDef;

/** Prints each broker config and its default. It works with the JARs of Kafka 2.4 to 3.9. */
public class Defaults {
    public static void main(String[] none) throws Exception {
        Object companion = Class.forName("kafka.server.KafkaConfig$").getField("MODULE$").get(null);
        ConfigDef definition = null;
        for (Method method : companion.getClass().getMethods()) {
            if (method.getName().endsWith("configDef")) { // Scala prefixes the name while it is private
                definition = (ConfigDef) method.invoke(companion);
            }
        }
        for (ConfigDef.ConfigKey key : new TreeMap<>(definition.configKeys()).values()) {
            boolean secret = key.type == ConfigDef.Type.PASSWORD || key.defaultValue == ConfigDef.NO_DEFAULT_VALUE;
            System.out.println(key.name + "\t" + (secret || key.defaultValue == null ? "" : text(key.defaultValue)));
        }
    }

    static String text(Object value) {
        if (!(value instanceof Collection)) {
            return value.toString();
        }
        List<String> out = new ArrayList<>();
        for (Object one : (Collection<?>) value) {
            out.add(one.toString());
        }
        return String.join(",", out);
    }
}
