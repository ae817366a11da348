//! `client relay faulty|correct` writes an invoice for each order. The faulty one commits while a task still bills.
use rdkafka::consumer::{CommitMode, Consumer, StreamConsumer};
use rdkafka::error::KafkaError;
use rdkafka::producer::{FutureProducer, FutureRecord};
use rdkafka::{ClientConfig, Message};
use std::sync::atomic::{AtomicBool, Ordering::SeqCst};
use std::time::Duration;

static ALIVE: AtomicBool = AtomicBool::new(true);

/// librdkafka can hang after it has lost its coordinator (docs/reference/client-defects.md).
async fn probe_liveness() {
    while ALIVE.swap(false, SeqCst) {
        tokio::time::sleep(Duration::from_secs(30)).await;
    }
    std::process::exit(1);
}

async fn bill(producer: FutureProducer, order: Vec<u8>) {
    let invoice = FutureRecord::<(), _>::to("invoices").payload(&order);
    producer.send(invoice, Duration::ZERO).await.unwrap();
}

async fn relay(faulty: bool) {
    let mut config = ClientConfig::new();
    config.set("bootstrap.servers", std::env::var("KAFKA_BOOTSTRAP_SERVERS").unwrap());
    let producer: FutureProducer = config.create().unwrap();
    config.set("group.id", "billing").set("auto.offset.reset", "earliest").set("enable.partition.eof", "true");
    config.set("enable.auto.commit", "false").set("session.timeout.ms", "10000");
    let consumer: StreamConsumer = config.create().unwrap();
    consumer.subscribe(&["orders"]).unwrap();
    let mut has_read = false;
    loop {
        let next = tokio::time::timeout(Duration::from_secs(1), consumer.recv()).await;
        has_read |= matches!(next, Ok(Ok(_) | Err(KafkaError::PartitionEOF(_))));
        ALIVE.fetch_or(has_read || consumer.assignment().unwrap().count() == 0, SeqCst);
        let Ok(Ok(order)) = next else { continue };
        let job = tokio::spawn(bill(producer.clone(), order.payload().unwrap().to_vec()));
        if !faulty {
            job.await.unwrap();
        }
        consumer.commit_message(&order, CommitMode::Sync).unwrap();
    }
}

fn main() {
    std::panic::set_hook(Box::new(|panic| {
        eprintln!("{panic}");
        std::process::exit(1);
    }));
    let runtime = tokio::runtime::Runtime::new().unwrap();
    runtime.spawn(probe_liveness());
    runtime.block_on(relay(std::env::args().any(|word| word == "faulty")));
}
