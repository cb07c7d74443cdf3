package shop;

import io.cairn.common.Codec;
import io.cairn.json.JsonCommand;
import io.cairn.json.JsonQuery;
import io.cairn.json.RecordCodec;
import io.cairn.json.TypedJsonMachine;
import io.cairn.statemachine.Keys;
import io.cairn.statemachine.Rejection;
import io.cairn.statemachine.Transaction;
import io.cairn.statemachine.TypedKeys;

/** The state machine. Every peer runs its commands in the same order, one at a time. */
public final class Shop extends TypedJsonMachine {
    static final String ORDERS = "orders";
    static final Codec<Order> ORDER = RecordCodec.of(Order.class);

    private static final TypedKeys<String, Long> STOCK = new TypedKeys<>("stock/", Codec.STRING, Codec.LONG);

    public Shop() {
        super(Command.class, Stock.class);
    }

    public enum Code {
        BAD_QUANTITY,
        SOLD_OUT
    }

    /** Each command returns how many of its item are left. */
    public sealed interface Command extends JsonCommand<Long> {}

    public record Restock(String item, int quantity) implements Command {
        @Override
        public Long apply(Transaction transaction) {
            return add(transaction, item, positive(quantity));
        }
    }

    public record Order(String customer, String item, int quantity) implements Command {
        @Override
        public Long apply(Transaction transaction) {
            // A rejection undoes the whole command, including this append.
            transaction.append(ORDERS, ORDER.encode(this));
            return add(transaction, item, -positive(quantity));
        }
    }

    public record Stock(String item) implements JsonQuery<Long> {
        @Override
        public Long query(Keys keys) {
            return STOCK.get(keys, item).orElse(0L);
        }
    }

    private static long add(Transaction transaction, String item, int change) {
        long before = new Stock(item).query(transaction);
        if (before + change < 0) {
            throw new Rejection(Code.SOLD_OUT, "only " + before + " of " + item + " left");
        }
        STOCK.put(transaction, item, before + change);
        return before + change;
    }

    private static int positive(int quantity) {
        if (quantity < 1) {
            throw new Rejection(Code.BAD_QUANTITY, "the quantity must be positive");
        }
        return quantity;
    }
}
