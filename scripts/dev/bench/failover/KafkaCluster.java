import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.serialization.StringSerializer;

/** One Kafka partition with three replicas. */
record KafkaCluster(List<String> endpoints) implements FailoverProbe.Cluster {
    private static final String TOPIC = "probe";
    private static final int FIRST_NODE_ID = 4;

    /** A producer must talk to the leader. With the default of 30 s, it would wait that long for a leader that hangs. */
    private static final int REQUEST_TIMEOUT_MILLIS = 1_000;

    @Override
    public int leader() throws Exception {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", String.join(",", endpoints)))) {
            if (!admin.listTopics().names().get().contains(TOPIC)) {
                NewTopic topic = new NewTopic(TOPIC, 1, (short) endpoints.size())
                        .configs(Map.of("flush.messages", "1", "min.insync.replicas", "2"));
                admin.createTopics(List.of(topic)).all().get();
            }
            TopicPartitionInfo partition =
                    admin.describeTopics(List.of(TOPIC)).allTopicNames().get().get(TOPIC).partitions().get(0);
            if (partition.isr().size() < endpoints.size()) {
                throw new IllegalStateException("not in sync: " + partition);
            }
            return partition.leader().id() - FIRST_NODE_ID;
        }
    }

    @Override
    public Callable<CompletableFuture<?>> connect(List<String> followers) {
        KafkaProducer<String, String> producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", followers, "acks", "all", "linger.ms", 0,
                        "request.timeout.ms", REQUEST_TIMEOUT_MILLIS),
                new StringSerializer(),
                new StringSerializer());
        return () -> {
            CompletableFuture<Void> acknowledged = new CompletableFuture<>();
            producer.send(new ProducerRecord<>(TOPIC, ""), (sent, failure) -> {
                if (failure == null) {
                    acknowledged.complete(null);
                }
            });
            return acknowledged;
        };
    }
}
