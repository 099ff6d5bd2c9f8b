import java.nio.file.Path;
import java.util.Properties;
import java.util.Scanner;
import javax.security.auth.login.Configuration;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.common.utils.Utils;

/**
 * Lists the topics as kafka-topics.sh --command-config does. Each line of input has a timeout in
 * milliseconds, a properties file and system properties. Each line of output has the outcome.
 */
public class Connect {
    public static void main(String[] args) {
        Properties original = System.getProperties();
        for (Scanner in = new Scanner(System.in); in.hasNextLine(); ) {
            String[] words = in.nextLine().split(" +");
            System.setProperties((Properties) original.clone());
            for (int i = 2; i < words.length; i++) {
                String[] property = words[i].substring("-D".length()).split("=", 2);
                System.setProperty(property[0], property[1]);
            }
            System.out.println("outcome " + connect(Path.of(words[1]), Integer.parseInt(words[0])).replaceAll("\\s+", " "));
        }
    }

    static String connect(Path file, int timeout) {
        try {
            // Java caches the JAAS file and krb5.conf of the previous case.
            Configuration.setConfiguration(null);
            Class.forName("sun.security.krb5.Config").getMethod("refresh").invoke(null);
            try (Admin admin = Admin.create(Utils.loadProps(file.toString()))) {
                boolean authorized = !admin.listTopics(new ListTopicsOptions().timeoutMs(timeout)).names().get().isEmpty();
                return authorized ? "connects" : "fails as another principal";
            }
        } catch (Exception e) {
            StringBuilder causes = new StringBuilder("fails");
            for (Throwable cause = e; cause != null; cause = cause.getCause()) {
                causes.append(" ").append(cause);
            }
            return causes.toString();
        }
    }
}
