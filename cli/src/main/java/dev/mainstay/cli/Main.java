package dev.mainstay.cli;

import dev.mainstay.cli.commands.AdoptCommand;
import dev.mainstay.cli.commands.ApplyCommand;
import dev.mainstay.cli.commands.BundleCommand;
import dev.mainstay.cli.commands.CertsCommand;
import dev.mainstay.cli.commands.CheckCommand;
import dev.mainstay.cli.commands.CompletionCommand;
import dev.mainstay.cli.commands.ConnectCommand;
import dev.mainstay.cli.commands.DestroyCommand;
import dev.mainstay.cli.commands.DrillCommand;
import dev.mainstay.cli.commands.FenceCommand;
import dev.mainstay.cli.commands.InitCommand;
import dev.mainstay.cli.commands.KubeconfigCommand;
import dev.mainstay.cli.commands.LogsCommand;
import dev.mainstay.cli.commands.PlanCommand;
import dev.mainstay.cli.commands.RebuildCommand;
import dev.mainstay.cli.commands.ReleaseCommand;
import dev.mainstay.cli.commands.ResetCommand;
import dev.mainstay.cli.commands.RunsCommand;
import dev.mainstay.cli.commands.SchemaCommand;
import dev.mainstay.cli.commands.SecretsCommand;
import dev.mainstay.cli.commands.StatusCommand;
import dev.mainstay.cli.commands.SupportBundleCommand;
import dev.mainstay.cli.commands.VerifyCommand;
import dev.mainstay.cli.commands.autopilot.AutopilotCommand;
import dev.mainstay.cli.commands.etcd.EtcdCommand;
import dev.mainstay.cli.commands.playground.PlaygroundCommand;
import dev.mainstay.cli.commands.serve.ServeCommand;
import dev.mainstay.cli.commands.volumes.VolumesCommand;
import dev.mainstay.cli.options.GlobalOptions;
import dev.mainstay.cli.options.SessionCommand;
import dev.mainstay.cli.terminal.CrashLog;
import dev.mainstay.cli.terminal.ExitCode;
import dev.mainstay.cli.terminal.Session;
import dev.mainstay.cli.terminal.SuggestedCommands;
import dev.mainstay.cli.terminal.Terminal;
import dev.mainstay.cli.terminal.Version;
import dev.mainstay.cli.terminal.WatchedStream;
import dev.mainstay.model.ErrorCode;
import dev.mainstay.model.Failure;
import dev.mainstay.model.GeneralError;
import dev.mainstay.model.Message;
import dev.mainstay.model.Reportable;
import dev.mainstay.model.UserPath;
import dev.mainstay.operations.json.ErrorJson;
import dev.mainstay.ssh.mina.crypto.JdkCryptography;
import java.io.BufferedReader;
import java.io.Console;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.HelpCommand;

/** The entry point. It builds the commands and turns failures into messages and exit codes. */
@Command(
    name = "mainstay",
    mixinStandardHelpOptions = true,
    versionProvider = Version.class,
    addMethodSubcommands = false,
    description = "Highly available Kubernetes on servers you already own.",
    synopsisSubcommandLabel = "COMMAND")
public record Main(Session session) implements SessionCommand.Root {
  // set by the launcher: somebody sits there to read questions and to answer them, wherever the
  // output goes
  private static final String PERSON = "mainstay.person";

  /** Set by the launcher: how it was called, where {@code mainstay} alone is not found. */
  private static final String PROGRAM = "mainstay.program";

  private static final Set<String> BEFORE_VALUES =
      Set.of("-f", "--file", "--playground", "-o", "--output");

  /** In words that picocli did not understand. */
  private static final Pattern JSON_ASKED = Pattern.compile("(^| )(-o[ =]?|--output[ =])json( |$)");

  /** What picocli says where a group of commands stands alone. */
  private static final String NO_COMMAND = "Missing required subcommand";

  /** Runs the command line and ends the process with its exit code. */
  public static void main(String[] arguments) {
    PrintStream out = stream(FileDescriptor.out);
    if (arguments.length == 1 && arguments[0].equals("--version")) {
      // scripts ask for it often, and need not wait for all commands
      out.println(Version.text());
      return;
    }
    JdkCryptography.use();
    PrintStream err = stream(FileDescriptor.err);
    Console console = System.console();
    boolean terminal = console != null && console.isTerminal();
    Session session =
        new Session(
            new Terminal(
                out,
                err,
                new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)),
                terminal || System.getProperty(PERSON) != null,
                terminal && !System.getenv().containsKey("NO_COLOR")),
            System.getenv(),
            Clock.systemUTC(),
            Path.of(System.getProperty("user.home")));
    Thread.setDefaultUncaughtExceptionHandler(
        (_, bug) -> err.println(CrashLog.report(session, bug)));
    int code = run(session, arguments);
    out.flush();
    err.flush();
    if (code == ExitCode.DONE && Thread.activeCount() == 1) {
      // ends the process, too, without the JDK's search of all jars for somebody who logs its end
      return;
    }
    System.exit(code);
  }

  private static PrintStream stream(FileDescriptor descriptor) {
    return new PrintStream(new FileOutputStream(descriptor), true, StandardCharsets.UTF_8);
  }

  /** Runs one command line in {@code given} and returns its exit code. */
  public static int run(Session given, String... arguments) {
    WatchedStream out = new WatchedStream(given.terminal().out());
    Session session =
        given.with(
            new PrintStream(out, true, StandardCharsets.UTF_8),
            SuggestedCommands.of(System.getProperty(PROGRAM), List.of(arguments)));
    List<String> words = withHelpAsOption(List.of(arguments));
    CommandLine line = commands(session, words);
    line.setOut(new java.io.PrintWriter(session.terminal().out(), true, StandardCharsets.UTF_8));
    line.setErr(new java.io.PrintWriter(session.terminal().err(), true, StandardCharsets.UTF_8));
    line.setExecutionExceptionHandler(
        (failure, command, parsed) -> explain(session, failure, isJson(command) && !out.wasUsed()));
    line.setParameterExceptionHandler((mistake, _) -> {
      PrintStream err = session.terminal().err();
      if (NO_COMMAND.equals(mistake.getMessage())) {
        mistake.getCommandLine().usage(err);
        return ExitCode.USAGE;
      }
      Failure usage = UsageMistakes.describe(mistake);
      return explain(session, usage, JSON_ASKED.matcher(String.join(" ", arguments)).find());
    });
    try {
      return line.execute(inOrder(line, words));
    } catch (Error fatal) {
      // picocli passes only exceptions to its handler
      boolean isJson = JSON_ASKED.matcher(String.join(" ", arguments)).find();
      return explain(session, fatal, isJson && !out.wasUsed());
    }
  }

  /**
   * Reads a command line, and runs nothing.
   *
   * @throws CommandLine.ParameterException if there is no such command or option
   */
  public static void parse(Session session, List<String> words) {
    CommandLine line = commands(session, words);
    line.parseArgs(inOrder(line, words));
  }

  /** The help command of picocli takes only one word, so it cannot show "help etcd backup". */
  private static List<String> withHelpAsOption(List<String> words) {
    boolean isNested =
        words.size() > 2
            && words.getFirst().equals("help")
            && words.stream().noneMatch(word -> word.startsWith("-"));
    return isNested ? Stream.concat(words.stream().skip(1), Stream.of("--help")).toList() : words;
  }

  private static boolean isJson(CommandLine command) {
    CommandLine.Model.OptionSpec output = command.getCommandSpec().findOption("--output");
    return output != null && output.getValue() == GlobalOptions.Format.json;
  }

  /** The words with options that stand before the command after it, where it looks for them. */
  static String[] inOrder(CommandLine line, List<String> words) {
    int first = afterOptions(words);
    int after = first;
    CommandLine command = line;
    while (command != null && after < words.size()) {
      command = command.getSubcommands().get(words.get(after));
      after += command == null ? 0 : 1;
    }
    List<String> ordered = new ArrayList<>(words);
    if (after > first) {
      Collections.rotate(ordered.subList(0, after), -first);
    }
    return ordered.toArray(String[]::new);
  }

  private static int afterOptions(List<String> words) {
    int first = 0;
    while (first < words.size() && words.get(first).startsWith("-")) {
      first += BEFORE_VALUES.contains(words.get(first)) ? 2 : 1;
    }
    return first;
  }

  /** The whole program. */
  public static CommandLine commands(Session session) {
    return commands(session, List.of());
  }

  /**
   * The program as far as {@code words} need it: picocli takes longer to read what all commands
   * take than most of them run.
   */
  private static CommandLine commands(Session session, List<String> words) {
    Map<String, Supplier<Object>> all = new LinkedHashMap<>();
    all.put("init", InitCommand::new);
    all.put("adopt", AdoptCommand::new);
    all.put("check", CheckCommand::new);
    all.put("plan", PlanCommand::new);
    all.put("apply", ApplyCommand::new);
    all.put("status", StatusCommand::new);
    all.put("verify", VerifyCommand::new);
    all.put("logs", LogsCommand::new);
    all.put("support-bundle", SupportBundleCommand::new);
    all.put("kubeconfig", KubeconfigCommand::new);
    all.put("connect", ConnectCommand::new);
    all.put("drill", DrillCommand::new);
    all.put("fence", FenceCommand::new);
    all.put("autopilot", AutopilotCommand::new);
    all.put("certs", CertsCommand::new);
    all.put("etcd", EtcdCommand::new);
    all.put("volumes", VolumesCommand::new);
    all.put("rebuild", RebuildCommand::new);
    all.put("secrets", SecretsCommand::new);
    all.put("runs", RunsCommand::new);
    all.put("release", ReleaseCommand::new);
    all.put("reset", ResetCommand::new);
    all.put("destroy", DestroyCommand::new);
    all.put("serve", ServeCommand::new);
    all.put("bundle", BundleCommand::new);
    all.put("playground", PlaygroundCommand::new);
    all.put("schema", SchemaCommand::new);
    CommandLine line = new CommandLine(new Main(session));
    int first = afterOptions(words);
    Supplier<Object> asked = first < words.size() ? all.get(words.get(first)) : null;
    if (asked == null) {
      all.forEach((name, command) -> line.addSubcommand(name, command.get()));
      addThoseAboutAll(line);
    } else {
      line.addSubcommand(words.get(first), asked.get());
    }
    line.setCaseInsensitiveEnumValuesAllowed(true);
    line.registerConverter(Path.class, text -> UserPath.of(text, session.home()));
    addHelp(line);
    return line;
  }

  private static void addThoseAboutAll(CommandLine line) {
    line.addSubcommand(new CompletionCommand());
    CommandLine earlier = new CommandLine(new AutoComplete.GenerateCompletion());
    earlier.getCommandSpec().usageMessage().hidden(true);
    line.addSubcommand(earlier);
    line.addSubcommand(new HelpCommand());
  }

  private static void addHelp(CommandLine line) {
    if (line.getCommandSpec().findOption("--help") == null) {
      line.getCommandSpec()
          .addOption(
              CommandLine.Model.OptionSpec.builder("-h", "--help")
                  .usageHelp(true)
                  .description("Show this help.")
                  .build());
    }
    line.getSubcommands().values().forEach(Main::addHelp);
  }

  /**
   * Reports {@code exception} and returns its exit code.
   *
   * @param isJson whether a program expects a document on standard output
   */
  private static int explain(Session session, Throwable exception, boolean isJson) {
    Terminal terminal = session.terminal();
    ErrorCode code;
    switch (exception) {
      case Reportable error -> {
        code = error.code();
        terminal.tell(error.report());
      }
      case UncheckedIOException failure -> {
        code = GeneralError.LOCAL_IO;
        String message = String.valueOf(failure.getMessage());
        String cause = String.valueOf(failure.getCause());
        terminal.tell(
            Message.report(message.contains(cause) ? message : message + ": " + cause, "", code));
      }
      case InterruptedException _ -> code = GeneralError.INTERRUPTED;
      default -> {
        code = GeneralError.INTERNAL_ERROR;
        terminal.tell(CrashLog.report(session, exception));
      }
    }
    int exitCode =
        exception instanceof Failure failure
            ? failure.exitCode()
            : exception instanceof InterruptedException ? ExitCode.INTERRUPTED : ExitCode.FAILED;
    if (isJson) {
      terminal.showJson(ErrorJson.of(exitCode, exception, code));
    }
    return exitCode;
  }
}
