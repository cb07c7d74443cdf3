package io.cairn.cli.security;

import static io.cairn.cli.text.CliException.badArguments;

import io.cairn.cli.command.ClientCommand;
import io.cairn.cli.text.ExitCode;
import io.cairn.cli.text.KvJson;
import io.cairn.client.Header;
import io.cairn.client.admin.Auth.NameList;
import io.cairn.common.Printable;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Parameters;

/** A command about users or roles. */
abstract class AuthSubcommand extends ClientCommand {
    private final int argsMin;
    private final int argsMax;
    private final String whenWrong;

    @Parameters(arity = "0..*", hidden = true)
    private List<String> args = new ArrayList<>();

    /** @param whenWrong etcdctl's message for a wrong number of arguments */
    AuthSubcommand(int argsMin, int argsMax, String whenWrong) {
        this.argsMin = argsMin;
        this.argsMax = argsMax;
        this.whenWrong = whenWrong;
    }

    @Override
    protected void check() {
        rejectTableFormat();
        if (args.size() < argsMin || args.size() > argsMax) {
            throw badArguments(whenWrong);
        }
    }

    final List<String> args() {
        return args;
    }

    final String arg(int position) {
        return args.get(position);
    }

    final int done(Header header, String sentence) {
        output(KvJson.withHeader(header), sentence);
        return ExitCode.OK;
    }

    final int show(NameList list, String field) {
        output(
                () -> KvJson.withHeader(list.header()).putUnlessEmpty(field, list.names()),
                () -> list.names().stream().map(Printable::word).forEach(console()::line));
        return ExitCode.OK;
    }
}
