import com.google.protobuf.StringValue;
import java.nio.file.Files;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;

/** Writes a protobuf message to a Hadoop file system. */
final class Hadoop implements Host {
    @Override
    public void run(String endpoint) throws Exception {
        FileSystem files = FileSystem.getLocal(new Configuration());
        Path file = new Path(Files.createTempDirectory("hadoop").resolve("message").toUri());
        try (var out = files.create(file)) {
            StringValue.of("value").writeTo(out);
        }
        try (var in = files.open(file)) {
            Host.check("value", StringValue.parseFrom(in).getValue());
        }
    }
}
