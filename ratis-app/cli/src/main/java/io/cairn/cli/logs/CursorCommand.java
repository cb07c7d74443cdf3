package io.cairn.cli.logs;

import io.cairn.cli.command.ClientCommand;
import io.cairn.cli.command.CommandGroup;
import io.cairn.cli.text.CliException;
import io.cairn.cli.text.ExitCode;
import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.Cursor;
import io.cairn.client.LogSource;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "cursor",
        description = "Lists, resets, protects and deletes named cursors",
        subcommands = {
            CursorCommand.ListCursors.class,
            CursorCommand.Reset.class,
            CursorCommand.Protect.class,
            CursorCommand.Reserve.class,
            CursorCommand.Delete.class
        })
final class CursorCommand extends CommandGroup {
    @Command(name = "list", description = "Lists cursors and their lag")
    static final class ListCursors extends ClientCommand {
        @Parameters(
                arity = "0..1",
                paramLabel = "PREFIX",
                description = "list only the cursors on logs with this prefix")
        private String prefix = "";

        @Override
        protected int run(CairnClient client) {
            List<Cursor.Info> cursors = LogNames.prefix(client, prefix).cursors();
            output(cursors.stream().map(LogTables::json).toList(), LogTables.cursors(cursors));
            return ExitCode.OK;
        }
    }

    @Command(
            name = "reset",
            description = {
                "Moves a cursor, or creates it if it does not exist",
                "",
                "The current consumer of the cursor is fenced and can no longer commit. Specify the new"
                        + " position with --from, --after, --since or --last. With only --skip-removed, a cursor that has missed"
                        + " records continues in place, and no other record is repeated or skipped.",
                "",
                "Examples:",
                "  cairn log cursor reset orders billing --skip-removed",
                "  cairn log cursor reset orders billing --from=0",
                "  cairn log cursor reset --prefix order/ mailer --since=-1h"
            })
    static final class Reset extends ClientCommand {
        @Mixin
        private final SourceOptions source = new SourceOptions();

        @Parameters(index = "1", paramLabel = "CURSOR", description = "name of the cursor")
        private String name = "";

        @Mixin
        private final StartOptions start = new StartOptions();

        @Override
        protected void check() {
            if (!start.onlySkipsRemoved()) {
                start.check(console());
            }
            if (!start.isGiven()) {
                throw CliException.badArguments(
                        "specify where to move the cursor, for example --from=0 for the oldest record, --last=0 for"
                                + " the end, or --skip-removed to continue in place");
            }
        }

        @Override
        protected int run(CairnClient client) {
            if (start.onlySkipsRemoved()) {
                source.in(client).skipRemoved(name);
            } else {
                reset(client);
            }
            return ExitCode.OK;
        }

        private void reset(CairnClient client) {
            try {
                source.forCursor(client, name, console()).resetCursor(name, start.value());
            } catch (CairnException e) {
                if (e.kind() == CairnException.Kind.TRIMMED || e.kind() == CairnException.Kind.DELETED) {
                    console().error("To start at the records that remain, use --after or --since with --skip-removed");
                }
                throw e;
            }
        }
    }

    @Command(
            name = "protect",
            description = {
                "Makes retention and deletion wait for a reader's cursor",
                "",
                "They ignore the cursor of a user who may only read its logs, until a user who may write them"
                        + " consents. The cursor keeps its position and its consumer."
            })
    static final class Protect extends ClientCommand {
        @Mixin
        private final SourceOptions source = new SourceOptions();

        @Parameters(index = "1", paramLabel = "CURSOR", description = "name of the cursor")
        private String name = "";

        @Override
        protected int run(CairnClient client) {
            source.in(client).protectCursor(name);
            return ExitCode.OK;
        }
    }

    @Command(
            name = "reserve",
            description = {
                "Prepares a new cursor or queue for a user who may only read its logs",
                "",
                "Without this, that user cannot create it on logs whose retention waits for cursors. If you may write the logs,"
                        + " retention waits for it from now on. Otherwise you accept that it can miss records."
            })
    static final class Reserve extends ClientCommand {
        @Mixin
        private final SourceOptions source = new SourceOptions();

        @Parameters(index = "1", paramLabel = "CURSOR", description = "name of the cursor")
        private String name = "";

        @Override
        protected int run(CairnClient client) {
            LogSource logs = source.in(client);
            logs.reserveCursor(name);
            if (logs.cursors().stream().anyMatch(cursor -> cursor.name().equals(name) && !cursor.holdsRetention())) {
                console().error("retention does not wait for this cursor, so it can miss records");
            }
            return ExitCode.OK;
        }
    }

    @Command(name = "delete", description = "Deletes a cursor and fences its consumer")
    static final class Delete extends ClientCommand {
        @Mixin
        private final SourceOptions source = new SourceOptions();

        @Parameters(index = "1", paramLabel = "CURSOR", description = "name of the cursor")
        private String name = "";

        @Override
        protected int run(CairnClient client) {
            if (!source.in(client).deleteCursor(name)) {
                throw new CliException("there is no such cursor; see `cairn log cursor list`");
            }
            return ExitCode.OK;
        }
    }
}
