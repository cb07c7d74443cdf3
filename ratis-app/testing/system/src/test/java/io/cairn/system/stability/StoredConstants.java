package io.cairn.system.stability;

import io.cairn.consensus.directory.Identity;
import io.cairn.store.keys.Compare;
import io.cairn.store.keys.Range;
import io.cairn.store.logs.SettleJobs;
import io.cairn.store.logs.WriteBounds;
import io.cairn.store.machine.MachineState;
import io.cairn.store.model.Alarm;
import io.cairn.store.model.JobLoss;
import io.cairn.store.model.LogGap;
import io.cairn.store.model.Outcome;
import io.cairn.store.model.Permission;
import io.cairn.store.row.Family;
import io.cairn.testkit.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Lists the constants that look like implementation details but are part of a stored format. Renaming, reordering or
 * rewording one makes existing data unreadable, or makes the peers' checksums differ during a rolling upgrade.
 */
final class StoredConstants {
    private static final List<Class<? extends Enum<?>>> STORED_BY_NAME =
            List.of(Identity.Phase.class, Outcome.Reason.class);
    private static final List<Class<? extends Enum<?>>> STORED_BY_ORDINAL = List.of(
            Alarm.Type.class,
            Family.class,
            JobLoss.class,
            LogGap.Kind.class,
            SettleJobs.Verdict.class,
            WriteBounds.class,
            MachineState.Source.class,
            Compare.Result.class,
            Compare.Target.class,
            Range.Order.class,
            Range.Target.class,
            Permission.Type.class);

    private static final Path STORE_SOURCES = Checkout.ROOT.resolve("statemachine/store/src/main/java");
    private static final Pattern STRING_LITERAL = Pattern.compile("\"[^\"\\n]*\"");

    private static final Pattern REJECTS = Pattern.compile("AbortException(\\.|::)rejecting|record StoredResults");

    private StoredConstants() {}

    static List<String> entries() throws IOException {
        List<String> entries = new ArrayList<>(rejectionMessages());
        constants(STORED_BY_NAME).forEach(constant -> entries.add("name " + name(constant)));
        constants(STORED_BY_ORDINAL)
                .forEach(constant -> entries.add("ordinal " + name(constant) + " = " + constant.ordinal()));
        return entries;
    }

    private static Stream<Enum<?>> constants(List<Class<? extends Enum<?>>> types) {
        return types.stream().flatMap(type -> Stream.of(type.getEnumConstants()));
    }

    private static String name(Enum<?> constant) {
        Class<?> type = constant.getDeclaringClass();
        String name = type.getCanonicalName().replace(type.getPackageName() + ".", "") + "." + constant.name();
        // The saved list names these enums after the operations that contain them.
        return name.startsWith("Compare.") || name.startsWith("Range.") ? "Operation." + name : name;
    }

    /** Returns the string literals of the classes that reject a write with a message, which the session stores. */
    private static List<String> rejectionMessages() throws IOException {
        List<String> entries = new ArrayList<>();
        try (Stream<Path> files = Files.walk(STORE_SOURCES)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                String source = Files.readString(file);
                if (REJECTS.matcher(source).find()) {
                    STRING_LITERAL.matcher(source).results().forEach(text -> entries.add("text " + text.group()));
                }
            }
        }
        return entries;
    }
}
