import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Consumer;

// Three threads read a counter under a lock, and write it under the lock again.
public class LostUpdate {
  private static int total;

  private static synchronized void runSynchronized(Runnable section) {
    section.run();
  }

  // The lock's code is compiled before the threads begin.
  private static Consumer<Runnable> guardOf(Lock lock) throws InterruptedException {
    for (int i = 0; i < 2000; ++i) {
      lock.lock();
      lock.unlock();
    }
    Thread.sleep(100);
    return section -> {
      lock.lock();
      section.run();
      lock.unlock();
    };
  }

  public static void main(String[] arguments) throws InterruptedException {
    Consumer<Runnable> guard = arguments[0].equals("synchronized") ? LostUpdate::runSynchronized
        : guardOf(arguments[0].equals("lock") ? new ReentrantLock() : new ReentrantReadWriteLock().writeLock());
    Runnable count = () -> {
      int[] seen = {0};
      for (int i = 0; i < 50; ++i) {
        guard.accept(() -> seen[0] = total);
        guard.accept(() -> total = seen[0] + 1);
      }
    };
    Thread[] threads = {new Thread(count), new Thread(count), new Thread(count)};
    for (Thread thread : threads) thread.start();
    for (Thread thread : threads) thread.join();
    System.out.println(total);
  }
}
