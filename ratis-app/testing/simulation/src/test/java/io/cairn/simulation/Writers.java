package io.cairn.simulation;

import io.cairn.common.Bytes;
import io.cairn.common.NewRecord;
import io.cairn.common.TagCondition;
import io.cairn.store.command.Command;
import io.cairn.store.command.Envelope;
import io.cairn.store.command.Operation;
import io.cairn.store.command.RequestId;
import io.cairn.store.command.Trait;
import io.cairn.store.keys.Put;
import io.cairn.store.keys.Txn;
import io.cairn.store.logs.Append;
import io.cairn.store.logs.CancelAppend;
import io.cairn.store.logs.DelayAppend;
import io.cairn.store.logs.Trim;
import io.cairn.store.logs.WriteBounds;
import io.cairn.store.machine.ImportKeys;
import io.cairn.store.machine.Submit;
import io.cairn.store.machine.SubmitAll;
import io.cairn.store.model.LogSelector;
import io.cairn.store.model.Outcome;
import io.cairn.store.model.Records;
import io.cairn.store.sessions.KeyedWrite;
import io.cairn.store.sessions.OpenSession;
import io.cairn.store.sessions.WriteAll;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The applications that append records and call the state machine. */
final class Writers {
    private final Simulation run;
    private final Dice dice;
    private final List<Envelope> sent = new ArrayList<>();
    private RequestId session;
    private long number;

    /** The person whose tag new records get. */
    private long person = -1;

    Writers(Simulation run) {
        this.run = run;
        this.dice = run.dice;
    }

    String log() {
        return dice.of(run.setup.logs);
    }

    LogSelector selector() {
        return dice.chance(0.4)
                ? LogSelector.log(log())
                : LogSelector.prefix(dice.word("in/", "in/", "in/1", "ro/", ""));
    }

    /** A client that named a purged secret again would bring it back itself. */
    String tag() {
        if (run.model().purged.contains(Dice.secret(person))) {
            forgetPerson();
        }
        return dice.word("t0", "t0", "t1", Dice.secret(person));
    }

    void forgetPerson() {
        person--;
    }

    private NewRecord record() {
        return record(dice.chance(run.setup.badShare) ? dice.of(Consumers.BAD_KINDS) : "ok");
    }

    private NewRecord record(String kind) {
        NewRecord record =
                NewRecord.of(kind + " " + Dice.secret(++number) + " ".repeat(dice.of(0, 0, 0, 0, 0, 0, 30, 1100)));
        for (int tags = dice.of(0, 1, 1, 2); tags > 0; tags--) {
            record = record.tag(tag());
        }
        return dice.chance(0.1) ? record.header("schema", "2") : record;
    }

    private Records records() {
        List<NewRecord> records =
                Stream.generate(this::record).limit(dice.of(1, 1, 1, 2, 3, 7)).toList();
        // Only appends without any label are sent as runs.
        return run.setup.seed % 4 == 3 && number % 2 == 0
                ? Records.of(records.stream().map(NewRecord::value).toList())
                : Records.labelled(records);
    }

    private String key() {
        return dice.chance(0.25) ? "k" + ++number : "";
    }

    private Append plain() {
        return new Append(
                log(),
                records(),
                0,
                0,
                key(),
                List.of(),
                dice.chance(0.1) && run.model().isFinalized ? WriteBounds.EACH_RECORD : WriteBounds.BEGINS);
    }

    private Append conditional() {
        String log = log();
        Optional<ModelLog> stored = Optional.ofNullable(run.model().logs.get(log));
        if (dice.chance(0.3)) {
            return dice.chance(0.5)
                    ? new Append(log, records(), stored.map(known -> known.next).orElse(1L) + dice.of(0, 0, 1))
                    : new Append(
                            log,
                            records(),
                            0,
                            stored.map(known -> known.last)
                                    .filter(ModelRecord::exists)
                                    .map(last -> last.sequence - dice.of(0, 0, 1))
                                    .orElse(0L),
                            "");
        }
        LogSelector logs = selector();
        return new Append(
                log,
                records(),
                0,
                0,
                "",
                List.of(new TagCondition(logs.text(), logs.isPrefix(), tag(), run.anySequence())));
    }

    void append() {
        send(plain());
    }

    /** Gives a handler the time to pass its deadline and to ignore the interrupt. */
    void hang() {
        send(new Append("in/0", Records.labelled(List.of(record("hung"))), 0));
        run.advance(4500);
    }

    void conditionalAppend() {
        send(conditional());
    }

    /** Only the first operation has a condition, because the model learns of trims at the end of an entry. */
    void transaction() {
        String log = log();
        List<Operation> operations = new ArrayList<>(List.of(dice.chance(0.3) ? conditional() : plain(), plain()));
        operations.add(
                switch (dice.below(4)) {
                    case 0 -> new Trim(log, run.anyPosition(log));
                    case 1 -> submission(List.of("append", "reject"));
                    case 2 -> delayed();
                    default -> new Put(Bytes.utf8("key"), Bytes.EMPTY, 0, true, false, false);
                });
        send(new Txn(List.of(), operations, List.of()));
    }

    void batch() {
        send(
                dice.chance(0.7)
                        ? new WriteAll(List.of(
                                conditional(), plain(), submission(List.of("append", "later", "reject")), plain()))
                        : new SubmitAll(Stream.generate(() -> submission(List.of("append", "schedule", "reject")))
                                .limit(3)
                                .toList()));
    }

    /** Writes to many logs in one entry, each several times. */
    void burst() {
        int logs = dice.of(4, 30);
        NewRecord filler = NewRecord.of("ok").tag(dice.word("t0", "t1"));
        String prefix = dice.word("in/1b", "in/1b", "x/");
        send(new WriteAll(IntStream.range(0, logs * dice.of(1, 4))
                .<Command>mapToObj(i ->
                        new Append(prefix + i % logs, Records.labelled(List.of(filler.header("n", "" + ++number))), 0))
                .toList()));
    }

    private DelayAppend delayed() {
        boolean isAbsolute = dice.chance(0.3);
        return new DelayAppend(
                log(),
                records(),
                dice.of(0, 100, 2000, 6000) + (isAbsolute ? run.peer.clockMillis() : 0),
                isAbsolute,
                key());
    }

    void delay() {
        send(delayed());
    }

    void cancel() {
        dice.any(run.model().delayed.stream())
                .ifPresent(append -> send(
                        dice.chance(0.7)
                                ? new CancelAppend(append.log(), append.id())
                                : new Submit(Bytes.utf8("cancel " + append.log() + " - " + append.id()))));
    }

    private Submit submission(List<String> verbs) {
        String verb = dice.of(verbs);
        return new Submit(
                Bytes.utf8(verb + " " + log() + " " + tag() + " " + (Machine.NUMBER_MIN + 977 * ++number)), key());
    }

    void submit() {
        send(submission(List.of("append", "append", "guarded", "later", "schedule", "reject")));
    }

    /** The application has the permission for one of these commands. */
    void changeKeys() {
        Submit command = submission(List.of("put", "put", "put", "clear"));
        if (dice.chance(0.3)) {
            run.peer.apply(new Envelope(command, Peer.APP, null));
        } else if (dice.chance(0.8) || !run.model().isFinalized) {
            send(command);
        } else {
            Bytes key = Bytes.utf8(log() + "/" + dice.below(Machine.KEYS_PER_LOG));
            run.peer.apply(new ImportKeys(List.of(
                    Map.entry(Bytes.utf8("in/" + ++number), key),
                    Map.entry(key, dice.chance(0.5) ? key : Bytes.EMPTY))));
        }
    }

    void retry() {
        if (!sent.isEmpty()) {
            Envelope again = sent.get(Math.max(0, sent.size() - dice.of(1, 1, 2, 5)));
            if (again.clusterVersion() <= run.peer.versions().cluster()) {
                run.peer.apply(again);
            }
        }
    }

    /** Sends a write, in a session or not. One that is safe to retry is kept for {@link #retry}. */
    void send(Command command) {
        if (!dice.chance(0.5)) {
            Envelope envelope = new Envelope(command, Peer.ROOT, null);
            if (command instanceof KeyedWrite && command.terms().has(Trait.HAS_IDEMPOTENCY_KEY)) {
                sent.add(envelope);
            }
            run.peer.apply(envelope);
            return;
        }
        if (session == null || dice.chance(0.4)) {
            session = new RequestId(
                    ((Outcome.SessionOpened) run.peer.apply(new OpenSession(++number))).slot(), number, 0);
        }
        session = new RequestId(
                session.slot(), session.nonce(), session.sequence() + 1, command instanceof Append && dice.chance(0.2));
        sent.add(new Envelope(command, Peer.ROOT, session));
        run.peer.apply(sent.getLast());
    }
}
