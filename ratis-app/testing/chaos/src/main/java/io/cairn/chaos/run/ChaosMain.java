package io.cairn.chaos.run;

import java.io.IOException;
import java.nio.file.Path;

/** The main class of {@code scripts/dev/chaos.sh}. */
public final class ChaosMain {
    private static final int EXIT_FAILED = 1;
    private static final int EXIT_USAGE = 2;

    private ChaosMain() {}

    /** @param arguments the directory of the checkout, the directory for runs, then the flags of the script */
    public static void main(String[] arguments) throws IOException {
        String[] flags = new String[arguments.length - 2];
        System.arraycopy(arguments, 2, flags, 0, flags.length);
        Options options;
        try {
            options = Options.of(Path.of(arguments[0]), Path.of(arguments[1]), flags);
        } catch (IllegalArgumentException e) {
            System.err.println("chaos.sh: " + e.getMessage());
            System.exit(EXIT_USAGE);
            return;
        }
        if (options.restarts() > 0) {
            System.exit(new RestartCampaign(options, System.out).run() ? 0 : EXIT_FAILED);
        }
        if (options.pauses()) {
            System.exit(new PauseCampaign(options, System.out).run() ? 0 : EXIT_FAILED);
        }
        TestEnvironment environment = new TestEnvironment(options, System.out);
        Runtime.getRuntime().addShutdownHook(new Thread(environment::abandon, "abandon"));
        boolean asExpected = options.mutant().isEmpty()
                ? new Campaign(options, environment, System.out).run()
                : new MutantCampaign(options, environment, System.out).run();
        System.exit(asExpected ? 0 : EXIT_FAILED);
    }
}
