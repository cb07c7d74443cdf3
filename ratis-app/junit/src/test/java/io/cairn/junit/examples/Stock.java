package io.cairn.junit.examples;

import io.cairn.common.Codec;
import io.cairn.common.Tuple;
import io.cairn.json.JsonCommand;
import io.cairn.json.JsonQuery;
import io.cairn.json.TypedJsonMachine;
import io.cairn.statemachine.Keys;
import io.cairn.statemachine.Rejection;
import io.cairn.statemachine.Transaction;
import io.cairn.statemachine.TypedKeys;
import java.util.ArrayList;
import java.util.List;

/** The stock of several tenants, each of which is a role. */
public final class Stock extends TypedJsonMachine {
    static final TypedKeys<Tuple, Long> COUNTS = new TypedKeys<>("stock/", Tuple.CODEC, Codec.LONG);

    public Stock() {
        super(Add.class, Clear.class, Newest.class);
    }

    public enum Code {
        FORBIDDEN
    }

    static void requireMember(Keys keys, String tenant) {
        if (!keys.hasRole(tenant)) {
            throw new Rejection(Code.FORBIDDEN, keys.user() + " is not in " + tenant);
        }
    }

    public record Add(String tenant, long item, long count) implements JsonCommand<Long> {
        @Override
        public Long apply(Transaction transaction) {
            requireMember(transaction, tenant);
            Tuple key = Tuple.of(tenant, item);
            long sum = COUNTS.get(transaction, key).orElse(0L) + count;
            COUNTS.put(transaction, key, sum);
            transaction.count("items_added", count);
            return sum;
        }
    }

    public record Clear(String tenant) implements JsonCommand<Long> {
        @Override
        public Long apply(Transaction transaction) {
            requireMember(transaction, tenant);
            return COUNTS.deleteRange(
                    transaction, Tuple.of(tenant), Tuple.of(tenant).upperBound());
        }
    }

    public record Newest(String tenant) implements JsonQuery<List<Long>> {
        @Override
        public List<Long> query(Keys keys) {
            requireMember(keys, tenant);
            List<Long> items = new ArrayList<>();
            Tuple all = Tuple.of(tenant);
            COUNTS.scanBackward(
                    keys, all, all.upperBound(), (key, _) -> items.add(key.getLong(1)) && items.size() < 10);
            return items;
        }
    }
}
