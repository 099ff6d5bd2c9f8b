import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Paths;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.security.auth.kerberos.KerberosPrincipal;
import javax.security.auth.kerberos.KeyTab;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.Configuration;
import javax.security.auth.login.LoginContext;
import kafka.server.KafkaConfig;
import kafka.server.KafkaServer;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.ByteBufferSend;
import org.apache.kafka.common.network.ChannelBuilder;
import org.apache.kafka.common.network.ChannelBuilders;
import org.apache.kafka.common.network.ChannelState;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.network.NetworkReceive;
import org.apache.kafka.common.network.NetworkSend;
import org.apache.kafka.common.network.Selector;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.JaasContext;
import org.apache.kafka.common.security.JaasUtils;
import org.apache.kafka.common.utils.LogContext;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.Utils;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooKeeper;

/**
 * Connects to ZooKeeper and to the brokers as the running controller args[0] will, with its
 * options, its properties file and Kafka's own code. It changes nothing.
 * Each input line is a broker's ID and its endpoints. It prints "fault", what it connected to
 * ("zookeeper", "brokers" or a broker's ID) and a reason for each failure.
 * It prints "rejected" and a name for each keytab that the KDC rejects, and does not try the
 * keytabs that its other arguments name.
 * Run `go generate` after a change.
 */
public final class Logins {
    private static final int AT_ONCE = 32;
    private static final long LIMIT_MS = 60000; // on a busy host, this JVM itself is slow
    /** No topic can have this name, so a broker that authorizes the request has nothing to return. */
    private static final byte[] NO_TOPIC = "migrator login check".getBytes(StandardCharsets.US_ASCII);
    private static final List<String> REJECTED = new ArrayList<>();

    public static void main(String[] args) throws Exception {
        REJECTED.addAll(Arrays.asList(args));
        KafkaConfig config = adopt(args[0]);
        String jaas = System.getProperty("java.security.auth.login.config", "").replaceFirst("^=", "");
        if (new File(jaas).lastModified() > new File("/proc/" + args[0]).lastModified()) {
            System.out.println("stale\t" + jaas);
        }
        try {
            zooKeeper(config);
        } catch (Exception e) {
            fault("zookeeper", reason(e));
        }
        brokers(config);
        System.out.println("end");
        Runtime.getRuntime().halt(0); // Kerberos and OAuth logins start threads
    }

    /** Takes over the system properties and the configs of a process. */
    private static KafkaConfig adopt(String pid) throws IOException {
        List<String> argv = new ArrayList<>(Arrays.asList(System.getenv("MIGRATOR_JVM_OPTIONS").split("\\s+")));
        argv.addAll(Arrays.asList(new String(Files.readAllBytes(Paths.get("/proc", pid, "cmdline")), StandardCharsets.UTF_8).split("\0")));
        int main = 0;
        for (; !argv.get(main).matches("[^-].*\\..*Kafka"); main++) {
            String[] option = argv.get(main).split("=", 2);
            if (option[0].startsWith("-D") && !option[0].matches("-D(log4j.*|kafka\\.logs\\.dir|com\\.sun\\.management\\..*)")) {
                System.setProperty(option[0].substring(2), option.length > 1 ? option[1] : "");
            }
        }
        return KafkaConfig.fromProps(kafka.Kafka.getPropsFromArgs(argv.subList(main + 1, argv.size()).toArray(new String[0])), false);
    }

    private static void zooKeeper(KafkaConfig config) throws Exception {
        if (JaasUtils.isZkSaslEnabled()) { // ZooKeeper's client only logs why this fails
            String section = System.getProperty("zookeeper.sasl.clientconfig", "Client");
            List<AppConfigurationEntry> modules = Arrays.asList(Configuration.getConfiguration().getAppConfigurationEntry(section));
            try {
                skipRejected(modules);
                new LoginContext(section).login();
            } catch (Exception e) {
                fault("zookeeper", loginReason(e, modules));
                return;
            }
        }
        AtomicBoolean rejected = new AtomicBoolean();
        ZooKeeper zk = new ZooKeeper(config.zkConnect(), 10000, event -> rejected.compareAndSet(false, event.getState() == KeeperState.AuthFailed),
            KafkaServer.zkClientConfigFromKafkaConfig(config, false));
        try {
            long deadline = System.currentTimeMillis() + LIMIT_MS;
            for (String path : new String[] {"/controller_epoch", "/brokers/topics", "/config/users"}) {
                while (!mayUse(zk, path) && !rejected.get()) {
                    if (System.currentTimeMillis() > deadline) {
                        throw new IOException("no server completed a connection: check the network and the TLS configs");
                    }
                }
                if (rejected.get()) {
                    throw new IOException("SASL authentication failed");
                }
            }
        } finally {
            zk.close(1000);
        }
    }

    /** ZooKeeper checks the permission before the version, and no znode has this one. */
    private static boolean mayUse(ZooKeeper zk, String path) throws Exception {
        try {
            zk.getData(path, false, null);
            zk.setData(path, null, -2);
        } catch (KeeperException.BadVersionException | KeeperException.NoNodeException expected) {
            return true;
        } catch (KeeperException.ConnectionLossException e) {
            return false;
        }
        return true;
    }

    private static void brokers(KafkaConfig config) throws IOException {
        ListenerName listener = config.interBrokerListenerName();
        String mechanism = config.saslMechanismInterBrokerProtocol();
        ChannelBuilder channels;
        List<AppConfigurationEntry> modules = new ArrayList<>();
        try {
            if (config.interBrokerSecurityProtocol().name.startsWith("SASL_")) {
                modules = JaasContext.loadServerContext(listener, mechanism, config.valuesWithPrefixOverride(listener.configPrefix())).configurationEntries();
                skipRejected(modules);
            }
            channels = ChannelBuilders.clientChannelBuilder(config.interBrokerSecurityProtocol(), JaasContext.Type.SERVER, config, listener, mechanism,
                Time.SYSTEM, config.saslInterBrokerHandshakeRequestEnable(), new LogContext());
        } catch (RuntimeException e) {
            fault("brokers", loginReason(e, modules));
            return;
        }
        Selector selector = new Selector(-1, new Metrics(), Time.SYSTEM, "logins", channels, new LogContext());
        Map<String, Long> open = new HashMap<>(); // with their deadlines
        Map<String, Boolean> asked = new HashMap<>();
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = in.readLine(); line != null || !open.isEmpty(); ) {
            for (; line != null && open.size() < AT_ONCE; line = in.readLine()) {
                connect(selector, line.split("\t"), listener, open);
            }
            selector.poll(100);
            for (NetworkReceive response : selector.completedReceives()) {
                Errors error = Errors.forCode(response.payload().getShort(22 + NO_TOPIC.length));
                if (error != Errors.UNKNOWN_TOPIC_OR_PARTITION) {
                    fault(response.source(), error == Errors.TOPIC_AUTHORIZATION_FAILED ? "it logged in, but lacks ClusterAction on the cluster: add its principal to super.users or grant that ACL" : error.name());
                }
                open.remove(response.source());
            }
            for (Map.Entry<String, ChannelState> closed : selector.disconnected().entrySet()) {
                if (open.remove(closed.getKey()) != null) {
                    ChannelState state = closed.getValue();
                    fault(closed.getKey(), state.exception() != null ? reason(state.exception())
                        : state.state() == ChannelState.State.NOT_CONNECTED ? "the connection was refused" : "the broker closed the connection during authentication");
                }
            }
            for (String id : new ArrayList<>(open.keySet())) {
                if (System.currentTimeMillis() > open.get(id)) {
                    fault(id, "no response within " + LIMIT_MS / 1000 + " s");
                    open.remove(id);
                } else if (selector.isChannelReady(id) && asked.put(id, true) == null) {
                    selector.send(new NetworkSend(id, ByteBufferSend.sizePrefixed(followerFetch(config.nodeId()))));
                }
            }
            selector.channels().stream().map(channel -> channel.id()).filter(id -> !open.containsKey(id)).forEach(selector::close);
        }
    }

    private static void connect(Selector selector, String[] broker, ListenerName listener, Map<String, Long> open) {
        String prefix = listener.value() + "://";
        for (String endpoint : broker[1].split(",")) {
            if (endpoint.startsWith(prefix)) {
                try {
                    String address = endpoint.substring(prefix.length());
                    selector.connect(broker[0], new InetSocketAddress(Utils.getHost(address), Utils.getPort(address)), -1, -1);
                    open.put(broker[0], System.currentTimeMillis() + LIMIT_MS);
                } catch (IOException | RuntimeException e) {
                    fault(broker[0], reason(e));
                }
                return;
            }
        }
        fault(broker[0], "it has no listener " + listener.value());
    }

    /** Fetch v4. Like a controller's requests, a follower's needs ClusterAction, but it only reads. */
    private static ByteBuffer followerFetch(int node) {
        ByteBuffer b = ByteBuffer.allocate(128);
        b.putShort((short) 1).putShort((short) 4).putInt(1).putShort((short) NO_TOPIC.length).put(NO_TOPIC); // the header, with a client ID
        b.putInt(node).putInt(0).putInt(0).putInt(1).put((byte) 0); // replica ID, wait, minimum and maximum bytes, isolation
        b.putInt(1).putShort((short) NO_TOPIC.length).put(NO_TOPIC).putInt(1).putInt(0).putLong(0).putInt(1); // one partition
        return ByteBuffer.wrap(b.array(), 0, b.position());
    }

    private static File keytabOf(AppConfigurationEntry module) {
        return new File(String.valueOf(module.getOptions().get("keyTab")).replaceFirst("(?i)^file:", ""));
    }

    private static String nameOf(AppConfigurationEntry module) {
        return module.getOptions().get("principal") + ":" + keytabOf(module) + ":" + keytabOf(module).lastModified();
    }

    private static void skipRejected(List<AppConfigurationEntry> modules) {
        if (modules.stream().anyMatch(module -> REJECTED.contains(nameOf(module)))) {
            throw new IllegalStateException("rejected before");
        }
    }

    /** Without a usable keytab, Java's Kerberos module only complains that it cannot ask for a password. */
    private static String loginReason(Exception e, List<AppConfigurationEntry> modules) {
        for (AppConfigurationEntry module : modules) {
            Object keytab = module.getOptions().get("keyTab");
            Object principal = module.getOptions().get("principal");
            if (keytab == null || principal == null) {
                continue;
            }
            File file = keytabOf(module);
            if (!file.canRead()) {
                return "its keytab " + file + (file.exists() ? " is not readable by its user" : " does not exist");
            }
            if (KeyTab.getUnboundInstance(file).getKeys(new KerberosPrincipal(principal.toString())).length == 0) {
                return "its keytab " + file + " has no usable key for " + principal;
            }
            String reason = reason(e);
            if (REJECTED.contains(nameOf(module)) || reason.contains("(24)") || reason.contains("(31)") || reason.contains("Checksum failed")) {
                REJECTED.add(nameOf(module));
                System.out.println("rejected\t" + nameOf(module));
                return "the KDC rejects the key of " + principal + " in " + file + ": export the keytab again";
            }
            return "the login as " + principal + " failed: " + reason;
        }
        return reason(e);
    }

    private static String reason(Throwable t) {
        // Java first tries to parse a KDC's error as a reply, and keeps that failure as the cause.
        while (t.getCause() != null && t.getCause().getMessage() != null && !t.getCause().getClass().getName().endsWith("Asn1Exception")) {
            t = t.getCause();
        }
        return t instanceof KeeperException.NoAuthException ? "it is not authorized for " + ((KeeperException) t).getPath() : String.valueOf(t.getMessage());
    }

    private static void fault(String target, String reason) {
        System.out.println("fault\t" + target + "\t" + reason.replaceAll("\\s+", " "));
    }
}
