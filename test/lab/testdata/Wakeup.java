/**
 * Wakes a broker's alter-partition thread ten times a second, as any network event would.
 * The thread then notices a change of the controller while its request is still in flight,
 * which otherwise takes a coincidence of milliseconds.
 */
public class Wakeup {
    public static void premain(String arguments) {
        Thread waker = new Thread(() -> {
            try {
                Thread[] threads = new Thread[512];
                while (true) {
                    for (int i = Thread.enumerate(threads) - 1; i >= 0; i--) {
                        if (threads[i].getName().endsWith("alter-partition-channel-manager")) {
                            threads[i].getClass().getMethod("wakeup").invoke(threads[i]);
                        }
                    }
                    Thread.sleep(100);
                }
            } catch (ReflectiveOperationException | InterruptedException e) {
                throw new IllegalStateException(e);
            }
        });
        waker.setDaemon(true);
        waker.start();
    }
}
