package io.cairn.cli.kv;

import static io.cairn.cli.text.CliException.badArguments;

import io.cairn.client.KeyRange;
import io.cairn.common.Bytes;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Parameters;

/** The arguments of a command that takes a key, an interval, a prefix, or all keys from a given key on. */
final class KeyRangeArguments {
    static final int KEY_AND_END = 2;

    @Parameters(
            paramLabel = "KEY [RANGE_END]",
            hideParamSyntax = true,
            arity = "0..*",
            description = "a key, or the range [KEY, RANGE_END)")
    private List<String> args = new ArrayList<>();

    List<String> args() {
        return args;
    }

    KeyRange range(String command, boolean prefix, boolean fromKey) {
        if (args.isEmpty() || args.size() > KEY_AND_END) {
            throw badArguments(command + " command needs one argument as key and an optional argument as range_end");
        }
        if (prefix && fromKey) {
            throw badArguments("`--prefix` and `--from-key` cannot be set at the same time, choose one");
        }
        Bytes key = Bytes.utf8(args.get(0));
        if (args.size() == KEY_AND_END) {
            if (prefix || fromKey) {
                throw badArguments(
                        "too many arguments, only accept one argument when `--prefix` or `--from-key` is set");
            }
            return KeyRange.between(key, Bytes.utf8(args.get(1)));
        }
        if (prefix) {
            return KeyRange.prefix(key);
        }
        return fromKey ? KeyRange.from(key) : KeyRange.key(key);
    }
}
