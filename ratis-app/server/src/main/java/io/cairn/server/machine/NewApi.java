package io.cairn.server.machine;

import java.lang.classfile.ClassFile;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Finds code that needs the API of Cairn 2.1. Until the upgrade is finalized, a peer may run 2.0, where such code would
 * throw and make that peer's data diverge.
 */
final class NewApi {
    private static final String PACKAGE = "io/cairn/statemachine/";
    private static final String TUPLE = "io/cairn/common/Tuple";
    private static final Set<String> METHODS =
            Set.of("user", "hasRole", "count", "scanBackward", "scanBetween", "deleteRange");

    private NewApi() {}

    /** Returns the name of a field or method that the code uses, and that 2.0 lacks. */
    static Optional<String> usedBy(MachineJar jar) {
        return jar.files().entrySet().stream()
                .filter(file -> MachineJar.isClass(file.getKey()))
                .map(Map.Entry::getValue)
                // Libraries may have classes that are too new to parse.
                .filter(code -> new String(code, StandardCharsets.ISO_8859_1).contains("io/cairn/"))
                .flatMap(code -> usedBy(code).stream())
                .findFirst();
    }

    private static Optional<String> usedBy(byte[] code) {
        for (PoolEntry constant : ClassFile.of().parse(code).constantPool()) {
            if (constant instanceof MemberRefEntry member
                    && isNew(member.owner().asInternalName(), member.name().stringValue())) {
                return Optional.of(member.owner().asSymbol().displayName() + "."
                        + member.name().stringValue());
            }
        }
        return Optional.empty();
    }

    private static boolean isNew(String owner, String member) {
        return owner.equals(TUPLE)
                || (owner.startsWith(PACKAGE)
                        && METHODS.contains(member)
                        && !(owner.equals(PACKAGE + "Transaction") && member.equals("user")));
    }
}
