package io.cairn.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cairn.client.CairnException;
import io.cairn.common.Codec;
import io.cairn.embedded.CairnCluster;
import io.cairn.json.JsonCommand;
import io.cairn.json.RecordCodec;
import io.cairn.json.TypedJsonMachine;
import io.cairn.statemachine.StateMachine;
import io.cairn.statemachine.Transaction;
import io.cairn.statemachine.TypedKeys;
import io.cairn.testkit.Await;
import io.cairn.testkit.SavedList;
import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Month;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Follows the upgrade guide for an embedded state machine, with the real cairn-json of each earlier release. */
class EarlierJsonLibraryIT {
    private static final String SHOP = """
        import io.cairn.common.*; import io.cairn.json.*; import io.cairn.statemachine.*; import java.time.Month;
        public class Shop extends JsonMachine<Shop.Order, Void> {
            public record Customer(%s) {}
            public record Item(int id) {}
            public record Order(Customer customer, java.util.List<Item> items) {}
            public record Sold(int items, Month month) {}
            public Shop() { super(Order.class, Void.class); }
            protected Object apply(Order order, Transaction transaction) {
                Sold sold = new Sold(order.items().size(), Month.MARCH);
                transaction.put(Bytes.utf8("sold/last"), JsonCodec.of(Sold.class).encode(sold));
                return sold.items();
            }
        }
        """.formatted(
                    IntStream.range(0, 30).mapToObj(i -> "String field" + i).collect(Collectors.joining(", ")));

    /** The same state machine after it has been ported. It returns what the previous order has stored. */
    static final class PortedShop extends TypedJsonMachine {
        private static final TypedKeys<String, Sold> SOLD =
                new TypedKeys<>("sold/", Codec.STRING, RecordCodec.of(Sold.class));

        record Item(int id) {}

        record Sold(int items, Month month) {}

        record Order(List<Item> items) implements JsonCommand<Sold> {
            @Override
            public Sold apply(Transaction transaction) {
                return SOLD.get(transaction, "last").orElseThrow();
            }
        }

        PortedShop() {
            super(Order.class);
        }

        @Override
        public String name() {
            return "Shop";
        }
    }

    @TempDir
    Path directory;

    /** The releases disagree about the large order, so each library must keep the outcome that it had. */
    @ParameterizedTest
    @CsvSource({"1.0.0, 20000, 20000", "1.1.0, 20000, 20000", "1.2.0, REJECTED, 1"})
    void shouldKeepTheOutcomesOfALibraryUntilItIsReplaced(String version, String outcome, int stored) throws Exception {
        try (URLClassLoader application = compileShop(SavedList.DIRECTORY.resolve(version + ".jar"));
                CairnCluster cluster = start((StateMachine)
                        application.loadClass("Shop").getConstructor().newInstance())) {
            assertEquals("1", order(cluster, 1));
            assertEquals(outcome, order(cluster, 20_000));
            cluster.client().snapshots().create(cluster.endpoints().get(0), Await.LONG);
        }

        try (CairnCluster cluster = start(new PortedShop())) {
            assertEquals("{\"items\":" + stored + ",\"month\":\"MARCH\"}", order(cluster, 1));
        }
    }

    private CairnCluster start(StateMachine machine) {
        return CairnCluster.builder()
                .peers(1)
                .dataDirectory(directory.resolve("data"))
                .setting("memory-limit", "256MiB")
                .stateMachine(machine)
                .start();
    }

    private static String order(CairnCluster cluster, int items) {
        try {
            return cluster.client()
                    .machine()
                    .submit("{\"items\":[" + String.join(",", Collections.nCopies(items, "{\"id\":10000}")) + "]}")
                    .text();
        } catch (CairnException e) {
            return e.kind().name();
        }
    }

    /** Returns a class loader with the state machine and the release's cairn-json, and with the rest of this build. */
    private URLClassLoader compileShop(Path release) throws Exception {
        String classPath = release + File.pathSeparator + System.getProperty("java.class.path");
        String source = Files.writeString(directory.resolve("Shop.java"), SHOP).toString();
        assertEquals(
                0, ToolProvider.getSystemJavaCompiler().run(null, null, null, "-proc:none", "-cp", classPath, source));
        ClassLoader withoutJson = new ClassLoader(getClass().getClassLoader()) {
            @Override
            protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
                if (name.startsWith("io.cairn.json.")) {
                    throw new ClassNotFoundException(name);
                }
                return super.loadClass(name, resolve);
            }
        };
        return new URLClassLoader(
                new URL[] {directory.toUri().toURL(), release.toUri().toURL()}, withoutJson);
    }
}
