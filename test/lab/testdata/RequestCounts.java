import com.sun.tools.attach.VirtualMachine;
import javax.management.ObjectName;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;

/** Prints "PID NAME COUNT" for the requests and the sent bytes of the brokers with the given PIDs. */
public class RequestCounts {
    public static void main(String[] pids) throws Exception {
        for (String pid : pids) {
            var url = new JMXServiceURL(VirtualMachine.attach(pid).startLocalManagementAgent());
            try (var connector = JMXConnectorFactory.connect(url)) {
                var beans = connector.getMBeanServerConnection();
                for (var name : beans.queryNames(new ObjectName("kafka.network:type=RequestMetrics,name=RequestsPerSec,*"), null)) {
                    System.out.println(pid + " " + name.getKeyProperty("request") + " " + beans.getAttribute(name, "Count"));
                }
                for (var name : beans.queryNames(new ObjectName("kafka.server:type=socket-server-metrics,networkProcessor=*,*"), null)) {
                    System.out.println(pid + " bytes-sent " + beans.getAttribute(name, "outgoing-byte-total"));
                }
            }
        }
    }
}
