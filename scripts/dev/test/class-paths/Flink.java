import java.util.List;
import java.util.Map;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;

/** Runs a job that keeps its state in RocksDB. */
final class Flink implements Host {
    @Override
    public void run(String endpoint) throws Exception {
        Configuration settings = Configuration.fromMap(Map.of("state.backend.type", "rocksdb"));
        List<Integer> sums = StreamExecutionEnvironment.createLocalEnvironment(1, settings)
                .fromData(1, 2, 3)
                .keyBy(number -> 0, Types.INT)
                .reduce(Integer::sum)
                .executeAndCollect(3);
        Host.check(List.of(1, 3, 6), sums);
    }
}
