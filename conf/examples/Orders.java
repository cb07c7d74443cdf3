import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.ConsumerOptions;
import io.cairn.client.LogRecord;
import io.cairn.client.Logs;
import io.cairn.client.Op;
import io.cairn.client.Start;
import io.cairn.client.Txn;
import io.cairn.common.Codec;
import io.cairn.json.RecordCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** An event-sourced service with a log for each order. docs/guides/cursors.md shows how to run it. */
public final class Orders {
    public sealed interface Event {}

    public record Placed(long cents) implements Event {}

    public record Billed(long cents) implements Event {}

    public record Totals(long placed, long billed, long cents) {
        Totals with(Event event) {
            return event instanceof Billed invoice
                    ? new Totals(placed, billed + 1, cents + invoice.cents())
                    : new Totals(placed + 1, billed, cents);
        }
    }

    private static final Codec<Event> EVENTS = RecordCodec.of(Event.class);
    private static final Codec<Totals> TOTALS = RecordCodec.of(Totals.class);

    /** A transaction has at most 128 operations, and the worker needs two for each order. */
    private static final int BATCH = 50;

    private static final ConsumerOptions OPTIONS = ConsumerOptions.DEFAULTS.batchSize(BATCH);

    private static final CairnClient client = CairnClient.connect("127.0.0.1:2379", "127.0.0.1:22379", "127.0.0.1:32379");

    public static void main(String[] args) {
        Logs orders = client.logs("order/");
        try (client) {
            switch (args.length == 0 ? "" : args[0]) {
                case "place" -> {
                    int count = Integer.parseInt(args[1]);
                    for (int first = 0; first < count; first += BATCH) {
                        place(first, Math.min(count, first + BATCH));
                    }
                }
                case "bill" -> orders.consumeBatches("billing", OPTIONS, Orders::bill).stopped().join();
                case "project" -> orders.consumeBatches("totals", OPTIONS, Orders::project).stopped().join();
                case "check" -> check();
                default -> System.err.println("usage: Orders place COUNT | bill | project | check");
            }
        }
    }

    /** An order's first event must get position 1, so placing it again changes nothing. */
    private static void place(int first, int end) {
        try {
            client.kv().commit(Txn.when().then(IntStream.range(first, end)
                    .mapToObj(id -> Op.appendAt("order/" + id, 1, List.of(EVENTS.encode(new Placed(100)))))
                    .toArray(Op[]::new)));
        } catch (CairnException e) {
            if (isRetryable(e)) {
                place(first, end);
            } else if (e.kind() != CairnException.Kind.WRONG_POSITION) {
                throw e;
            } else if (client.log("order/" + (end - 1)).info().next() == 1) {
                place(first + 1, end);
            }
        }
    }

    /** The billing worker. Writes an invoice and a Billed event for each new order. */
    private static List<Op> bill(List<LogRecord> events) {
        List<Op> writes = new ArrayList<>();
        for (LogRecord event : events) {
            if (event.value(EVENTS) instanceof Placed order) {
                writes.add(Op.append("invoices", event.log()));
                writes.add(client.log(event.log()).typed(EVENTS).appendOp(new Billed(order.cents())));
            }
        }
        return writes;
    }

    /** The projection. Updates one key that holds the totals of all orders. */
    private static List<Op> project(List<LogRecord> events) {
        Totals totals = client.kv().typed(TOTALS).get("totals").orElse(new Totals(0, 0, 0));
        for (LogRecord event : events) {
            totals = totals.with(event.value(EVENTS));
        }
        return List.of(Op.put("totals", totals, TOTALS));
    }

    /** The expected position makes an order safe to retry even if its response was lost, for example in a restore. */
    private static boolean isRetryable(CairnException e) {
        return e.isTransient() || e.kind() == CairnException.Kind.RESPONSE_LOST;
    }

    private static void check() {
        List<String> invoices = client.log("invoices").typed(Codec.STRING).read(Start.OLDEST).toList();
        System.out.printf("%d orders, %d invoices for %d of them%n",
                client.logs("order/").list().count(), invoices.size(), invoices.stream().distinct().count());
    }
}
