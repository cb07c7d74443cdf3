package io.cairn.store.command;

import static java.util.stream.Collectors.toMap;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cairn.common.Bytes;
import io.cairn.common.Shard;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.cluster.AlarmRules;
import io.cairn.store.cluster.ClusterMetadata;
import io.cairn.store.cluster.ClusterRules;
import io.cairn.store.engine.StoreMetadata;
import io.cairn.store.model.Alarm;
import io.cairn.store.model.CursorId;
import io.cairn.store.model.LogSelector;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Several rules have a default for a command that they do not mention. This test fails for a new command until its author has decided each
 * of those rules and recorded the decision in {@link #DECISIONS}.
 */
class CommandDecisionsTest {
    /**
     * The columns are the command, its {@link GrowthEstimate}, whether the {@link AlarmRules} reject it during a
     * NOSPACE and a CORRUPT alarm, whether a {@link WriteSet} fences it, its {@link RequiredPermission}, and the
     * {@link ClusterVersion} that it requires. The sample transaction, user command and session write each contain a
     * put. The last two are wrappers, which are removed before the alarms, the fence and the permission of the inner
     * command are checked. The sample session write is pipelined, the sample move passes a dead letter, and the sample lease is for cursors.
     */
    private static final String DECISIONS = """
            Put                    grows    NOSPACE  CORRUPT  fenced  Execute     6
            DeleteRange            -        -        CORRUPT  fenced  Execute     6
            Txn                    grows    NOSPACE  CORRUPT  fenced  Execute     6
            Append                 grows    NOSPACE  CORRUPT  fenced  Execute     6
            Trim                   -        -        CORRUPT  fenced  Execute     6
            Retain                 -        -        CORRUPT  fenced  Execute     6
            DeleteLog              -        -        CORRUPT  fenced  Execute     6
            AcquireCursor          -        -        CORRUPT  fenced  Execute     6
            MoveCursor             -        -        CORRUPT  fenced  Execute     8
            ClaimCursor            -        -        CORRUPT  fenced  Execute     8
            DeleteCursor           -        -        CORRUPT  fenced  Execute     6
            Submit                 unknown  -        CORRUPT  -       Execute     6
            SubmitAll              unknown  -        CORRUPT  -       Execute     6
            MachineCommand         grows    NOSPACE  CORRUPT  -       Admin       6
            Compact                -        -        CORRUPT  -       Admin       6
            LeaseGrant             -        -        CORRUPT  -       AnyUser     8
            LeaseRevoke            -        -        CORRUPT  -       WriteLease  6
            LeaseExpire            -        -        CORRUPT  -       Admin       6
            OpenSession            -        -        -        -       AnyUser     6
            SessionWrite           grows    NOSPACE  CORRUPT  -       Execute     8
            UserCommand            grows    NOSPACE  CORRUPT  -       Admin       6
            Tick                   -        -        -        -       Admin       6
            Upgrade                -        -        -        -       Admin       6
            ReleaseHold            -        -        -        -       Admin       6
            RetainIdempotencyKeys  -        -        -        -       Admin       7
            PublishMember          -        -        -        -       Admin       6
            PublishEntryLimit      -        -        -        -       Admin       6
            StoreCode              -        -        -        -       Admin       6
            ActivateCode           -        -        -        -       Admin       6
            Suspend                -        -        -        -       Admin       6
            ChooseCopy             -        -        -        -       Admin       6
            Resume                 -        -        -        -       Admin       6
            ResolveFailedTimers    -        -        -        -       Admin       7
            AddMember              -        -        -        -       Admin       6
            ClaimMember            -        -        -        -       Admin       6
            UpdateMember           -        -        -        -       Admin       6
            RemoveMember           -        -        -        -       Admin       6
            SetSpare               -        -        -        -       Admin       7
            SetMaintenance         -        -        -        -       Admin       7
            SetVacancy             -        -        -        -       Admin       7
            SetAlarm               -        -        -        -       Admin       6
            RecordBackup           -        -        -        -       Admin       7
            BeginCheck             -        -        -        -       Admin       6
            ReportCheck            -        -        -        -       Admin       6
            EnableAuth             -        -        -        -       Admin       6
            DisableAuth            -        -        -        -       Admin       6
            AddUser                -        -        -        -       Admin       6
            DeleteUser             -        -        -        -       Admin       6
            ChangePassword         -        -        -        -       Admin       6
            GrantRole              -        -        -        -       Admin       6
            RevokeRole             -        -        -        -       Admin       6
            AddRole                -        -        -        -       Admin       6
            DeleteRole             -        -        -        -       Admin       6
            GrantPermission        -        -        -        -       Admin       6
            RevokePermission       -        -        -        -       Admin       6
            """;

    private static final Bytes KEY = Bytes.utf8("key");
    private static final Operation.Put PUT = Operation.Put.of(KEY, KEY);

    private static final Map<Class<?>, Object> SAMPLES = Map.ofEntries(
            Map.entry(boolean.class, true),
            Map.entry(int.class, ClusterVersion.OLDEST),
            Map.entry(long.class, 1L),
            Map.entry(String.class, "name"),
            Map.entry(Bytes.class, KEY),
            Map.entry(List.class, List.of()),
            Map.entry(OptionalLong.class, OptionalLong.empty()),
            Map.entry(KeyRange.class, KeyRange.single(KEY)),
            Map.entry(LogSelector.class, LogSelector.log("name")),
            Map.entry(Records.class, Records.of(List.of(KEY))),
            Map.entry(Command.class, PUT),
            Map.entry(Operation.Txn.class, new Operation.Txn(List.of(), List.of(), List.of(PUT))),
            Map.entry(Operation.SubmitAll.class, new Operation.SubmitAll(List.of(new Operation.Submit(KEY)))));

    @Test
    void shouldHaveOneRowForEachCommand() {
        Set<String> names = new TreeSet<>();
        commands().forEach(type -> names.add(type.getSimpleName()));
        assertEquals(names, new TreeSet<>(rows().keySet()));
    }

    @ParameterizedTest
    @MethodSource("commands")
    void shouldFollowTheRecordedDecisions(Class<?> type) throws Exception {
        Command command = (Command) sample(type);
        String actual = String.join(
                " ",
                type.getSimpleName(),
                growth(command),
                during(Alarm.Type.NOSPACE, command),
                during(Alarm.Type.CORRUPT, command),
                command instanceof Operation operation && WriteSet.ALL.isTouchedBy(operation) ? "fenced" : "-",
                RequiredPermission.of(command).getClass().getSimpleName(),
                Integer.toString(ClusterVersion.requiredBy(command)));
        assertEquals(rows().get(type.getSimpleName()), actual);
    }

    @Test
    void shouldTreatAnOrdinaryLeaseAndMoveAsBefore() {
        Command grant = new Command.LeaseGrant(1, 1);
        assertEquals("NOSPACE", during(Alarm.Type.NOSPACE, grant));
        assertEquals(ClusterVersion.OLDEST, ClusterVersion.requiredBy(grant));
        CursorId cursor = new CursorId(LogSelector.prefix("logs"), "name");
        assertEquals(ClusterVersion.OLDEST, ClusterVersion.requiredBy(new Operation.MoveCursor(cursor, 1, 1)));
        Operation ofShard = new Operation.MoveCursor(cursor.with(new Shard(0, 2)), 1, 1);
        assertEquals(
                ClusterVersion.V1_2,
                ClusterVersion.requiredBy(new Operation.Txn(List.of(), List.of(ofShard), List.of())));
    }

    @ParameterizedTest
    @MethodSource("commands")
    void shouldSurviveTheCodec(Class<?> type) throws Exception {
        Batch batch = new Batch(1, 2, 3, 4, List.of((Command) sample(type)));
        assertEquals(batch, BatchCodec.decode(BatchCodec.encode(batch)));
    }

    private static String growth(Command command) {
        if (GrowthEstimate.isUnknown(command)) {
            return "unknown";
        }
        return GrowthEstimate.of(command) > 0 ? "grows" : "-";
    }

    private static String during(Alarm.Type type, Command command) {
        ClusterCommand raise = new ClusterCommand.SetAlarm(new Alarm(1, type, false), true);
        ClusterMetadata alarmed = ClusterRules.run(StoreMetadata.EMPTY.clusterMetadata(), raise, 1, 1, 1)
                .clusterMetadata();
        return AlarmRules.rejection(alarmed, command) == null ? "-" : type.name();
    }

    private static Map<String, String> rows() {
        return DECISIONS
                .lines()
                .map(line -> line.split(" +"))
                .collect(toMap(cells -> cells[0], cells -> String.join(" ", cells)));
    }

    static Stream<Class<?>> commands() {
        return implementations(Command.class).distinct();
    }

    private static Stream<Class<?>> implementations(Class<?> type) {
        return type.isSealed()
                ? Arrays.stream(type.getPermittedSubclasses()).flatMap(CommandDecisionsTest::implementations)
                : Stream.of(type);
    }

    private static Object sample(Class<?> type) throws ReflectiveOperationException {
        if (SAMPLES.containsKey(type)) {
            return SAMPLES.get(type);
        }
        if (type.isEnum()) {
            return type.getEnumConstants()[0];
        }
        Class<?>[] components = Arrays.stream(type.getRecordComponents())
                .map(RecordComponent::getType)
                .toArray(Class<?>[]::new);
        Object[] arguments = new Object[components.length];
        for (int i = 0; i < components.length; i++) {
            arguments[i] = sample(components[i]);
        }
        return type.getConstructor(components).newInstance(arguments);
    }
}
