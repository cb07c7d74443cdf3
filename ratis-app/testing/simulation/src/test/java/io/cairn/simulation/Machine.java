package io.cairn.simulation;

import io.cairn.common.Bytes;
import io.cairn.common.NewRecord;
import io.cairn.common.TagCondition;
import io.cairn.statemachine.KeyRange;
import io.cairn.statemachine.Rejection;
import io.cairn.statemachine.StateMachine;
import io.cairn.statemachine.Transaction;
import io.cairn.store.model.Records;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** A state machine that uses each feature of logs, and tells the model what it has done. A command is {@code VERB LOG TAG NUMBER}. */
final class Machine implements StateMachine {
    /** The lowest number of a new record, whose secret is also the result. Lower numbers are positions. */
    static final long NUMBER_MIN = 1_000_000;

    static final int KEYS_PER_LOG = 3;

    /** What a call has done, unless it has failed. */
    record Call(List<Consumer<Model>> effects) {
        void replay(Model model) {
            effects.forEach(effect -> effect.accept(model));
        }
    }

    private Map<String, Call> calls = new LinkedHashMap<>();

    /** Returns the calls since the last time, by their command or timer. */
    Map<String, Call> takeCalls() {
        Map<String, Call> taken = calls;
        calls = new LinkedHashMap<>();
        return taken;
    }

    @Override
    public Bytes apply(Bytes command, Transaction transaction) {
        List<String> words = List.of(command.text().split(" "));
        String log = words.get(1);
        long number = Long.parseLong(words.get(3));
        NewRecord plain = NewRecord.of("ok " + Dice.secret(number));
        NewRecord record = words.get(2).equals("-") ? plain : plain.tag(words.get(2));
        Instant due = transaction.time().plusMillis(number % 5000);
        Supplier<List<ModelRecord>> modelled = () -> ModelRecord.of(log, Records.labelled(List.of(record)));
        String user = transaction.user();
        List<Consumer<Model>> effects = new ArrayList<>();
        calls.put(command.text(), new Call(List.of()));
        boolean isRoot = transaction.hasRole("root");
        effects.add(model ->
                Check.OUTCOMES_ARE_TRUE.requireEqual(model.roots.contains(user), isRoot, () -> "the role of " + user));
        switch (words.getFirst()) {
            case "append" -> {
                long position = transaction.append(log, record);
                effects.add(model -> Check.OUTCOMES_ARE_TRUE.requireEqual(
                        model.append(log, modelled.get()), position, () -> "the position of " + words));
            }
            case "guarded" -> {
                TagCondition condition = new TagCondition("in/", true, words.get(2), 0);
                boolean holds = transaction.holds(condition);
                effects.add(model -> Check.OUTCOMES_ARE_TRUE.requireEqual(
                        model.conflict(condition).isEmpty(), holds, condition::toString));
            }
            case "later" -> {
                long id = transaction.appendLater(log, record, due);
                effects.add(model -> model.delay(log, id, due.toEpochMilli(), modelled.get()));
            }
            case "cancel" -> {
                transaction.cancelAppend(log, number);
                effects.add(model -> model.cancel(log, number));
            }
            case "redact" -> {
                transaction.redact(log, number);
                effects.add(model -> model.redact(log, number, _ -> false));
            }
            case "put" -> {
                Bytes key = Bytes.utf8(log + "/" + number % KEYS_PER_LOG);
                transaction.put(key, key);
                effects.add(model -> model.machineKeys.put(key, key));
                List<Bytes> found = new ArrayList<>();
                KeyRange range = KeyRange.prefix(Bytes.utf8("in/"));
                transaction.scanBackward(range, (other, _) -> found.add(other));
                effects.add(model -> Check.READS_EQUAL_THE_MODEL.requireEqual(
                        model.machineKeys.descendingKeySet().stream()
                                .filter(range::contains)
                                .toList(),
                        found,
                        () -> "the backward scan"));
            }
            case "clear" -> {
                KeyRange range = KeyRange.prefix(Bytes.utf8(log + "/"));
                long deleted = transaction.deleteRange(range);
                effects.add(model -> {
                    int before = model.machineKeys.size();
                    model.machineKeys.keySet().removeIf(range::contains);
                    Check.OUTCOMES_ARE_TRUE.requireEqual(
                            (long) before - model.machineKeys.size(), deleted, range::toString);
                });
            }
            case "schedule" -> {
                String id = "append " + log + " - " + number;
                transaction.schedule(Bytes.utf8(id), due);
                effects.add(model -> model.timers.put(id, due.toEpochMilli()));
            }
            default -> {
                transaction.append(log, record);
                throw new Rejection(record.tags() + " is taken");
            }
        }
        calls.put(command.text(), new Call(List.copyOf(effects)));
        return words.getFirst().equals("cancel") || number < NUMBER_MIN ? Bytes.EMPTY : record.value();
    }

    @Override
    public void onTimer(Bytes id, Transaction transaction) {
        apply(id, transaction);
    }

    @Override
    public String nameOfCommand(Bytes command) {
        return command.text().substring(0, command.text().indexOf(' '));
    }
}
