import java.nio.file.Files;
import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.TopologyTestDriver;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Materialized;

/** Counts records in a RocksDB state store. */
final class Kafka implements Host {
    @Override
    public void run(String endpoint) throws Exception {
        StreamsBuilder streams = new StreamsBuilder();
        streams.stream("words", Consumed.with(Serdes.String(), Serdes.String())).groupByKey().count(Materialized.as("counts"));
        Properties settings = new Properties();
        settings.put("state.dir", Files.createTempDirectory("kafka").toString());
        try (TopologyTestDriver driver = new TopologyTestDriver(streams.build(), settings)) {
            var words = driver.createInputTopic("words", new StringSerializer(), new StringSerializer());
            words.pipeInput("cairn", "a");
            words.pipeInput("cairn", "b");
            Host.check(2L, driver.getKeyValueStore("counts").get("cairn"));
        }
    }
}
