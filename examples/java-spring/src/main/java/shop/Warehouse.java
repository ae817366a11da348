package shop;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.client.api.Message;
import org.springframework.pulsar.annotation.PulsarListener;
import org.springframework.stereotype.Service;

/** Reads the shipments with Pulsar's client. */
@Service
public class Warehouse {
  private final BlockingQueue<Message<byte[]>> shipments = new LinkedBlockingQueue<>(1000);

  @PulsarListener(topics = "shipments", subscriptionName = "warehouse")
  void receive(Message<byte[]> shipment) throws InterruptedException {
    shipments.put(shipment);
  }

  /** Returns the next shipment, or null after 30 seconds. */
  public Message<byte[]> nextShipment() throws InterruptedException {
    return shipments.poll(30, TimeUnit.SECONDS);
  }
}
