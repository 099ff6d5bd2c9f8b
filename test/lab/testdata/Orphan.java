import java.io.File;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;

import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.metrics.KafkaMetric;
import org.apache.kafka.common.metrics.Measurable;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.metrics.Sensor;

import scala.Function1;

/**
 * A Java agent that brings a broker, once a file named orphan stands in its folder, into the state that two of its
 * threads now and then bring it into when they change to another kind of controller at the same time: a metric of the
 * alter-partition channel is registered, and the sensor it belongs to is not. The thread dies of it at the next change.
 */
public class Orphan {
    private static final String GROUP = "alter-partition-metrics";

    public static void premain(String args) {
        Thread waits = new Thread(() -> {
            File wanted = new File("orphan");
            try {
                while (!wanted.exists() || !made()) {
                    Thread.sleep(100);
                }
            } catch (Exception e) {
                e.printStackTrace();
                return;
            }
            wanted.delete();
        });
        waits.setDaemon(true);
        waits.start();
    }

    private static boolean made() throws Exception {
        for (Thread t : Thread.getAllStackTraces().keySet()) {
            if (t.getName().endsWith("-alter-partition-channel-manager")) {
                Object selector = get(get(t, "networkClient"), "selector");
                String broker = t.getName().replaceAll("^zk-broker-(\\d+)-.*", "$1");
                arm(t, (Metrics) get(get(selector, "sensors"), "metrics"), broker);
                return true;
            }
        }
        return false;
    }

    /** Orphans the metric just before the thread builds its next client, so that no other thread can undo it. */
    @SuppressWarnings("unchecked")
    private static void arm(Thread t, Metrics metrics, String broker) throws Exception {
        Function1<Object, Object> factory = (Function1<Object, Object>) get(t, "networkClientFactory");
        Function1<Object, Object> armed = controller -> {
            try {
                orphan(metrics, broker);
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
            return factory.apply(controller);
        };
        // A thread that has sent nothing to the quorum still has its first client, and would keep it.
        field(t, "isNetworkClientForZkController").set(t, false);
        ((AtomicReference<?>) get(t, "activeController")).set(null);
        field(t, "networkClientFactory").set(t, armed);
    }

    private static void orphan(Metrics metrics, String broker) throws Exception {
        MetricName name = metrics.metricName("outgoing-byte-total", GROUP, "", Map.of("BrokerId", broker));
        if (!metrics.metrics().containsKey(name)) { // another thread's change took it away
            metrics.addMetric(name, (Measurable) (config, now) -> 0);
            return;
        }
        Map<?, ?> sensors = (Map<?, ?>) get(metrics, "sensors");
        Method listed = Sensor.class.getDeclaredMethod("metrics");
        listed.setAccessible(true);
        for (Map.Entry<?, ?> e : sensors.entrySet()) {
            List<?> all = (List<?>) listed.invoke(e.getValue());
            if (all.stream().noneMatch(m -> ((KafkaMetric) m).metricName().equals(name))) {
                continue;
            }
            for (Object m : all) { // threads share their sensors; only one of them is to die
                if (!((KafkaMetric) m).metricName().group().equals(GROUP)) {
                    metrics.removeMetric(((KafkaMetric) m).metricName());
                }
            }
            sensors.remove(e.getKey());
        }
    }

    private static Object get(Object of, String name) throws Exception {
        return field(of, name).get(of);
    }

    private static Field field(Object of, String field) throws Exception {
        for (Class<?> c = of.getClass(); c != null; c = c.getSuperclass()) {
            for (Field f : c.getDeclaredFields()) {
                if (f.getName().equals(field)) {
                    f.setAccessible(true);
                    return f;
                }
            }
        }
        throw new NoSuchFieldException(field);
    }
}
