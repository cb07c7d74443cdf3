import java.nio.file.Files;
import org.apache.spark.network.TransportContext;
import org.apache.spark.network.server.NoOpRpcHandler;
import org.apache.spark.network.util.MapConfigProvider;
import org.apache.spark.network.util.TransportConf;
import org.apache.spark.util.kvstore.RocksDB;

/** Uses Spark's RocksDB store and its Netty transport. A SparkContext of 3.5 does not start on recent JDKs. */
final class Spark implements Host {
    @Override
    public void run(String endpoint) throws Exception {
        try (RocksDB store = new RocksDB(Files.createTempDirectory("spark").toFile())) {
            store.setMetadata("value");
            Host.check("value", store.getMetadata(String.class));
        }
        try (var transport = new TransportContext(new TransportConf("test", MapConfigProvider.EMPTY), new NoOpRpcHandler());
                var server = transport.createServer();
                var clients = transport.createClientFactory()) {
            Host.check(true, clients.createClient("127.0.0.1", server.getPort()).isActive());
        }
    }
}
