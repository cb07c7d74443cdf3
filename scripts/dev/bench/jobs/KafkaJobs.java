import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Kafka's Java client. Each stream is one partition whose three replicas fsync a record before acknowledging it, and an
 * entity is a key. The argument is the endpoints.
 */
final class KafkaJobs implements JobLoad.Client {
    private static final int BROKERS = 3;
    private static final String RESULTS = "results";

    /** How often Kafka Streams commits when it processes exactly once. */
    private static final long TRANSACTION_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long COMMIT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final String endpoints;
    private final KafkaProducer<byte[], byte[]> producer;
    private final KafkaProducer<byte[], byte[]> transactions;
    private final KafkaConsumer<byte[], byte[]> consumer;

    private KafkaJobs(String endpoints) throws Exception {
        this.endpoints = endpoints;
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", endpoints))) {
            while (admin.describeCluster().nodes().get().size() < BROKERS) {
                TimeUnit.MILLISECONDS.sleep(200);
            }
            Map<String, String> synced = Map.of("flush.messages", "1", "min.insync.replicas", "2");
            admin.createTopics(Stream.of(JobLoad.EVENTS, JobLoad.LARGE, JobLoad.ORDERS, JobLoad.ENTITIES, RESULTS)
                    .map(name -> new NewTopic(name, 1, (short) BROKERS).configs(synced))
                    .toList()).all().get();
        }
        this.producer = producer(Map.of());
        this.transactions = producer(Map.of("transactional.id", "job"));
        transactions.initTransactions();
        this.consumer = new KafkaConsumer<>(
                Map.of("bootstrap.servers", endpoints, "group.id", "job", "enable.auto.commit", false),
                new ByteArrayDeserializer(),
                new ByteArrayDeserializer());
    }

    public static void main(String[] args) throws Exception {
        JobLoad.serve(() -> new KafkaJobs(args[0]));
    }

    private KafkaProducer<byte[], byte[]> producer(Map<String, Object> more) {
        Map<String, Object> settings = new HashMap<>(more);
        settings.putAll(Map.of("bootstrap.servers", endpoints, "acks", "all", "linger.ms", 0, "batch.size", 256 << 10));
        return new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
    }

    @Override
    public CompletableFuture<?> append(String stream, int entity, byte[] record) {
        CompletableFuture<Void> acknowledged = new CompletableFuture<>();
        byte[] key = Integer.toString(entity).getBytes(StandardCharsets.UTF_8);
        producer.send(new ProducerRecord<>(stream, 0, key, record), (sent, failure) -> {
            if (failure == null) {
                acknowledged.complete(null);
            } else {
                acknowledged.completeExceptionally(failure);
            }
        });
        return acknowledged;
    }

    private TopicPartition rewind(String stream) {
        TopicPartition partition = new TopicPartition(stream, 0);
        consumer.assign(List.of(partition));
        consumer.seek(partition, 0);
        return partition;
    }

    @Override
    public void replay(String stream, int records) {
        rewind(stream);
        for (int read = 0; read < records; ) {
            read += consumer.poll(Duration.ofSeconds(1)).count();
        }
    }

    @Override
    public long consume(boolean transforms, int records, long endNanos) {
        TopicPartition partition = rewind(JobLoad.EVENTS);
        long handled = 0;
        while (handled < records && System.nanoTime() - endNanos < 0) {
            long commitNanos = System.nanoTime() + (transforms ? TRANSACTION_NANOS : COMMIT_NANOS);
            if (transforms) {
                transactions.beginTransaction();
            }
            while (handled < records && System.nanoTime() - commitNanos < 0) {
                for (ConsumerRecord<byte[], byte[]> record : consumer.poll(Duration.ofMillis(100))) {
                    handled++;
                    if (transforms) {
                        transactions.send(new ProducerRecord<>(RESULTS, 0, null, record.value()));
                    }
                }
            }
            Map<TopicPartition, OffsetAndMetadata> position = Map.of(partition, new OffsetAndMetadata(handled));
            if (transforms) {
                transactions.sendOffsetsToTransaction(position, consumer.groupMetadata());
                transactions.commitTransaction();
            } else {
                consumer.commitSync(position);
            }
        }
        return handled;
    }
}
