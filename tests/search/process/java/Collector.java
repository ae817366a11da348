import java.lang.management.ManagementFactory;

// Keeps pointing from old objects to young ones, which gives G1 many cards to refine.
public class Collector {
  public static void main(String[] arguments) throws InterruptedException {
    Object[] cache = new Object[1 << 22];
    int slot = 0;
    for (int pause = 0; pause < 500; ++pause) {
      for (int store = 0; store < 20_000; ++store) cache[slot = (slot + 1021) % cache.length] = new int[2];
      Thread.sleep(1);
    }
    System.out.println(ManagementFactory.getGarbageCollectorMXBeans().get(0).getName());
  }
}
