import io.cairn.cli.Cairn;
import io.cairn.cli.Subcommands;
import io.cairn.cli.text.Console;
import java.lang.reflect.Method;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Command;

/** Prints the help of every "cairn" command. It uses a single JVM, because there are over a hundred commands. */
final class CommandReference {
    public static void main(String[] args) throws ReflectiveOperationException {
        Method run = Cairn.class.getDeclaredMethod("run", Console.class, String[].class);
        run.setAccessible(true);
        print(run, Subcommands.ALL, "cairn");
    }

    private static void print(Method run, List<Class<?>> subcommands, String words) throws ReflectiveOperationException {
        String[] arguments = Stream.of((words + " --help").split(" ")).skip(1).toArray(String[]::new);
        System.out.println("## " + words + "\n\n```");
        if (!run.invoke(null, new Console(System.in, System.out, System.err), arguments).equals(0)) {
            throw new IllegalStateException(words + " has no help");
        }
        System.out.println("```\n");
        for (Class<?> subcommand : subcommands) {
            Command declared = subcommand.getAnnotation(Command.class);
            if (!declared.hidden()) {
                print(run, List.of(declared.subcommands()), words + " " + declared.name());
            }
        }
    }
}
