package io.cairn.cli.kv;

import io.cairn.cli.command.BooleanFlags;
import io.cairn.cli.text.CliException;
import io.cairn.cli.text.ExitCode;
import io.cairn.cli.text.GoQuoted;
import io.cairn.client.Compare;
import io.cairn.client.Compare.Relation;
import io.cairn.client.Op;
import io.cairn.common.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine;

/** Parses transactions in the syntax of etcdctl. */
public final class TxnParser {
    /**
     * Matches one word. The quantifiers are possessive, because backtracking would use a stack frame for each character
     * of a value.
     */
    private static final Pattern WORD = Pattern.compile("\"(?:[^\"\\\\]|\\\\.)*+\"|'[^']*+'|[^'\"\\s]\\S*+");

    private static final int NAME_AND_KEY = 2;
    private static final int HEX = 16;

    private TxnParser() {}

    /** Parses an operation: get, put or del with its own flags. */
    static Op operation(String line) {
        List<String> words = words(line);
        if (words.size() < NAME_AND_KEY) {
            throw new CliException(ExitCode.INVALID_INPUT, "invalid txn compare request: " + line);
        }
        TxnCommand.Operation command = switch (words.get(0)) {
            case "get" -> new GetCommand();
            case "put" -> new PutCommand();
            case "del" -> new DelCommand();
            default -> throw invalid(line);
        };
        try {
            CommandLine flags = new CommandLine(command).setExpandAtFiles(false);
            flags.parseArgs(BooleanFlags.normalized(
                    flags, words.subList(1, words.size()).toArray(String[]::new)));
        } catch (CommandLine.ParameterException e) {
            throw invalid(line + " (" + e.getMessage() + ")");
        }
        return command.op();
    }

    /** Splits a line into words and removes quotes. */
    public static List<String> words(String line) {
        List<String> words = new ArrayList<>();
        Matcher word = WORD.matcher(line);
        int end = 0;
        for (; word.find() && line.substring(end, word.start()).isBlank(); end = word.end()) {
            if (end > 0 && word.start() == end) {
                throw invalid(line + " (text follows a closing quote)");
            }
            words.add(unquoted(word.group(), line));
        }
        if (!line.substring(end).isBlank()) {
            throw invalid(line + " (a quote is not closed)");
        }
        return words;
    }

    private static String unquoted(String word, String line) {
        try {
            return switch (word.charAt(0)) {
                case '"' -> GoQuoted.read(word, 0).value();
                case '\'' -> word.substring(1, word.length() - 1);
                default -> word;
            };
        } catch (IllegalArgumentException e) {
            throw invalid(line);
        }
    }

    private static CliException invalid(String line) {
        return new CliException(ExitCode.INVALID_INPUT, "invalid txn request: " + line);
    }

    /** Parses a condition, for example {@code mod("key") > "3"}. */
    static Compare condition(String line) {
        int open = line.indexOf('(');
        if (open < 0 || line.indexOf(')') < open) {
            throw malformed(line, "");
        }
        String target = line.substring(0, open);
        String key = "";
        String relation = "";
        String value = "";
        String trailing = "";
        try {
            GoQuoted.Part keyPart = GoQuoted.read(line, open + 1);
            key = keyPart.value();
            String rest = line.substring(keyPart.end());
            if (!rest.startsWith(")")) {
                throw new IllegalArgumentException("expected )");
            }
            String[] words = rest.substring(1).stripLeading().split("\\s+", 2);
            if (words.length < 2) {
                throw new IllegalArgumentException("expected a relation and a value");
            }
            relation = words[0];
            GoQuoted.Part valuePart = GoQuoted.read(words[1], 0);
            value = valuePart.value();
            trailing = words[1].substring(valuePart.end());
        } catch (IllegalArgumentException e) {
            throw malformed(line, "; got " + target + "(\"" + key + "\") " + relation + " \"" + value + "\"");
        }
        if (!trailing.isBlank()) {
            throw malformed(line, " (text follows the value; give each comparison its own line)");
        }
        return compare(line, target, Bytes.utf8(key), relation(line, relation), value);
    }

    private static Compare compare(String line, String target, Bytes key, Relation relation, String value) {
        try {
            return switch (target) {
                case "ver", "version" -> Compare.version(key, relation, Long.parseLong(value));
                case "c", "create" -> Compare.createRevision(key, relation, Long.parseLong(value));
                case "m", "mod" -> Compare.modRevision(key, relation, Long.parseLong(value));
                case "val", "value" -> Compare.value(key, relation, Bytes.utf8(value));
                case "lease" -> Compare.lease(key, relation, Long.parseLong(value, HEX));
                default -> throw malformed(line, " (unknown target " + target + ")");
            };
        } catch (NumberFormatException e) {
            throw new CliException(ExitCode.INVALID_INPUT, "invalid txn compare request: " + line);
        }
    }

    private static Relation relation(String line, String sign) {
        return switch (sign) {
            case "=" -> Relation.EQUAL;
            case "!=" -> Relation.NOT_EQUAL;
            case ">" -> Relation.GREATER;
            case "<" -> Relation.LESS;
            default -> throw malformed(line, " (unknown relation " + sign + ")");
        };
    }

    private static CliException malformed(String line, String detail) {
        return new CliException(ExitCode.INVALID_INPUT, "malformed comparison: " + line + detail);
    }
}
