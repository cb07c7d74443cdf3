import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;

/** Writes and reads a key with jetcd. */
final class Jetcd implements Host {
    @Override
    public void run(String endpoint) throws Exception {
        ByteSequence key = ByteSequence.from(new byte[] {'j'});
        try (Client client = Client.builder().endpoints("http://" + endpoint).build()) {
            client.getKVClient().put(key, key).get();
            Host.check(key, client.getKVClient().get(key).get().getKvs().get(0).getValue());
        }
    }
}
