package shop;

import java.nio.charset.StandardCharsets;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.springframework.pulsar.annotation.PulsarListener;
import org.springframework.stereotype.Service;

/** Reads the same orders with Pulsar's client. */
@Service
public class Warehouse {
  private final BlockingQueue<String> orders = new LinkedBlockingQueue<>(1000);

  @PulsarListener(topics = "orders", subscriptionName = "warehouse")
  void receive(byte[] order) throws InterruptedException {
    orders.put(new String(order, StandardCharsets.UTF_8));
  }

  /** Returns the next order, or null after 30 seconds. */
  public String nextOrder() throws InterruptedException {
    return orders.poll(30, TimeUnit.SECONDS);
  }
}
