package io.cairn.system;

import static com.tngtech.archunit.core.domain.JavaCall.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.assignableTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.simpleName;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.core.domain.properties.HasOwner.Predicates.With.owner;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import com.codahale.metrics.Timer;
import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.InstanceofCheck;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaMethodCall;
import com.tngtech.archunit.core.domain.ReferencedClassObject;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.cairn.client.CairnException;
import io.cairn.client.LogRecord;
import io.cairn.client.NonRetryableException;
import io.cairn.client.Tracing;
import io.cairn.store.ReplicatedState;
import io.cairn.store.cluster.ClusterState;
import io.cairn.store.command.Action;
import io.cairn.store.command.Command;
import io.cairn.store.model.StoredFormat;
import io.cairn.store.model.Versions;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.AccessibleObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks the dependencies between the packages of the peer, the client and the tools. Maven enforces those between modules. */
@Tag("thorough")
class ArchitectureTest {
    private static final String[] SERVICES = {
        "io.cairn.server.etcd..", "io.cairn.server.logs..", "io.cairn.server.machine..", "io.cairn.server.admin.."
    };

    private static final String[] PEER = {
        "io.cairn.common", "io.cairn.statemachine", "io.cairn.store", "io.cairn.consensus", "io.cairn.server"
    };
    private static final String[] TOOLS = {"io.cairn.tools", "io.cairn.cli"};
    private static final String[] CLIENT = {
        "io.cairn.client", "io.cairn.api.channel", "io.cairn.api.archive", "io.cairn.api.error", "io.cairn.tls"
    };

    private static JavaClasses product;
    private static JavaClasses peer;
    private static JavaClasses tools;

    @BeforeAll
    static void importClasses() {
        product = new ClassFileImporter()
                .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
                .withImportOption(location -> !location.contains("-tests.jar"))
                .importPackages(
                        Stream.of(PEER, TOOLS, CLIENT).flatMap(Stream::of).toList());
        peer = within(PEER);
        tools = within(TOOLS);
    }

    private static JavaClasses within(String... roots) {
        return product.that(
                resideInAnyPackage(Stream.of(roots).map(root -> root + "..").toArray(String[]::new)));
    }

    /** A rule that matches no classes would pass vacuously. */
    @Test
    void shouldSeeTheModules() {
        assertTrue(peer.contain("io.cairn.consensus.ratis.RatisLog"));
        assertTrue(peer.contain("io.cairn.store.Store"));
        assertTrue(peer.contain("io.cairn.server.Peer"));
        assertTrue(tools.contain("io.cairn.tools.restore.Restorer"));
        assertTrue(tools.contain("io.cairn.cli.Cairn"));
        assertTrue(product.contain("io.cairn.client.internal.Calls"));
    }

    @Test
    void shouldGiveTheApiOfStateMachinesNoDependency() {
        classes()
                .that()
                .resideInAPackage("io.cairn.statemachine")
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage("io.cairn.statemachine", "io.cairn.common", "java..", "org.jspecify..")
                .check(peer);
    }

    @Test
    void shouldLetConsensusSeeTheStoreThroughOneInterface() {
        noClasses()
                .that()
                .resideInAPackage("io.cairn.consensus..")
                .should()
                .dependOnClassesThat(resideInAPackage("io.cairn.store..")
                        .and(outside(
                                "io.cairn.store.batch",
                                "io.cairn.store.command",
                                "io.cairn.store.model",
                                "io.cairn.store.snapshot",
                                "io.cairn.store.offline"))
                        .and(DescribedPredicate.not(belongToAnyOf(ReplicatedState.class, ClusterState.class)))
                        .and(DescribedPredicate.not(assignableTo(Command.class))))
                .because("it orders commands and moves the files of snapshots, and reads none of the users' data")
                .check(peer);
    }

    /** Lists what is allowed, so that a new package of the consensus module is internal by default. */
    @Test
    void shouldKeepTheServicesOutOfTheInternalsOfConsensus() {
        noClasses()
                .that()
                .resideInAnyPackage(SERVICES)
                .should()
                .dependOnClassesThat(resideInAPackage("io.cairn.consensus..")
                        .and(outside(
                                "io.cairn.consensus",
                                "io.cairn.consensus.directory",
                                "io.cairn.consensus.metrics",
                                "io.cairn.consensus.peer",
                                "io.cairn.consensus.propose",
                                "io.cairn.consensus.raft")))
                .check(peer);
    }

    @Test
    void shouldLetOnlyConsensusApplyEntriesOnAPeer() {
        noClasses()
                .that()
                .resideInAPackage("io.cairn.server..")
                .should()
                .callMethodWhere(target(owner(assignableTo(ReplicatedState.class)))
                        .and(target(nameMatching("apply.*|advance|install"))))
                .check(peer);
    }

    @Test
    void shouldLetOnlyTheTickObserveHealth() {
        noClasses()
                .that()
                .doNotHaveSimpleName("ControlLoop")
                .should()
                .accessTargetWhere(JavaAccess.Predicates.targetOwner(simpleName("HealthMonitor"))
                        .and(JavaAccess.Predicates.target(nameMatching("observe"))))
                .check(peer);
        noClasses()
                .that(outside("io.cairn.consensus.health", "io.cairn.consensus.ratis.."))
                .should()
                .accessTargetWhere(JavaAccess.Predicates.target(nameMatching("silentMillis")))
                .because("ClusterHealth does not count a pause of this process as the silence of others")
                .check(peer);
    }

    @Test
    void shouldKeepTheToolsFreeOfTheCommandLine() {
        noClasses()
                .that()
                .resideInAPackage("io.cairn.tools..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("io.cairn.cli..", "picocli..")
                .orShould()
                .accessField(System.class, "out")
                .orShould()
                .accessField(System.class, "err")
                .because("they return records and report to a listener")
                .check(tools);
    }

    @Test
    void shouldLetTheCommandLineOnlyParseAndPrint() {
        noClasses()
                .that()
                .resideInAPackage("io.cairn.cli..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(
                        "io.cairn.store..", "io.cairn.consensus..", "io.cairn.server..", "software.amazon..")
                .check(tools);
    }

    @Test
    void shouldKeepRatisInsideTheAdapter() {
        noClasses()
                .that(resideInAPackage("io.cairn..").and(outside("io.cairn.consensus.ratis..")))
                .should()
                .dependOnClassesThat()
                .resideInAPackage("org.apache.ratis..")
                .because("ratis/ is the only importer of Ratis and of what it shades")
                .check(peer);
    }

    @Test
    void shouldKeepRatisOutOfWhatTheAdapterShows() {
        noClasses()
                .that()
                .areInterfaces()
                .and()
                .arePublic()
                .and()
                .resideInAnyPackage("io.cairn.consensus.ratis", "io.cairn.consensus.raft")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("org.apache.ratis..")
                .check(peer);
    }

    @Test
    void shouldKeepReflectionInOneClass() {
        noClasses()
                .that()
                .doNotHaveFullyQualifiedName("io.cairn.consensus.ratis.workaround.RatisInternals")
                // This class reads the fields of an application's state machine, which are not known in advance.
                .and()
                .doNotHaveSimpleName("MachineField")
                .should()
                .dependOnClassesThat()
                .areAssignableTo(AccessibleObject.class)
                .orShould()
                .callMethod(MethodHandles.class, "privateLookupIn", Class.class, MethodHandles.Lookup.class)
                .orShould()
                .dependOnClassesThat()
                .resideInAPackage("sun.misc..")
                .because("private members are resolved and checked when a peer starts")
                .check(peer);
    }

    @Test
    void shouldKeepGrpcInsideTheClientPort() {
        noClasses()
                .that(outside(SERVICES)
                        .and(outside("io.cairn.server", "io.cairn.server.port..", "io.cairn.server.rpc")))
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.grpc..")
                .because("peers have their own protocol")
                .check(peer);
    }

    /**
     * These two libraries are not shaded, so the application chooses their versions. Hadoop uses SLF4J 1.7 and
     * Dropwizard Metrics 3.2.
     */
    @Test
    void shouldKeepToOlderInterfacesOfSharedLibraries() {
        noClasses()
                .should()
                .dependOnClassesThat()
                .resideInAPackage("org.slf4j.spi..")
                .orShould()
                .callMethod(MetricRegistry.class, "registerGauge", String.class, Gauge.class)
                .orShould()
                .callMethod(Timer.class, "update", Duration.class)
                .check(peer);
    }

    @Test
    void shouldKeepRocksDbInsideTheStore() {
        noClasses()
                .that(outside("io.cairn.store.."))
                .should()
                .dependOnClassesThat()
                .resideInAPackage("org.rocksdb..")
                .check(peer);
    }

    @Test
    void shouldKeepTheStoreFreeOfTheWorld() {
        noClasses()
                .that()
                .resideInAPackage("io.cairn.store..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(
                        "org.apache.ratis..",
                        "io.grpc..",
                        "com.google.protobuf..",
                        "io.cairn.consensus..",
                        "io.cairn.api..",
                        "java.net..")
                .because("what is replicated must compute alike on every peer")
                .check(peer);
    }

    @Test
    void shouldLetNoLayerOfTheStoreDependOnAHigherOne() {
        layeredArchitecture()
                .consideringOnlyDependenciesInLayers()
                .layer("rows")
                .definedBy(store("model", "row", "rocksdb", "recordfile", "engine", "snapshot"))
                .layer("commands")
                .definedBy(store("entry", "timer", "command"))
                .layer("features")
                .definedBy(store("keys", "leases", "logs", "machine", "users", "sessions", "cluster"))
                .layer("store")
                .definedBy(resideInAPackage("io.cairn.store")
                        .or(resideInAnyPackage(store("batch", "state", "offline", "backup"))))
                .whereLayer("store")
                .mayNotBeAccessedByAnyLayer()
                .whereLayer("features")
                .mayOnlyBeAccessedByLayers("store")
                .whereLayer("commands")
                .mayOnlyBeAccessedByLayers("features", "store")
                .ensureAllClassesAreContainedInArchitecture()
                .check(within("io.cairn.store"));
    }

    private static String[] store(String... packages) {
        return Stream.of(packages).map(name -> "io.cairn.store." + name).toArray(String[]::new);
    }

    /** Such a test has a silent default for every later command. A command declares its {@code Terms} instead. */
    @Test
    void shouldTestTheClassOfACommandOnlyInItsPackage() {
        List<String> found = new ArrayList<>();
        for (JavaClass origin : product) {
            Stream.concat(
                            origin.getInstanceofChecks().stream().map(InstanceofCheck::getRawType),
                            origin.getReferencedClassObjects().stream().map(ReferencedClassObject::getRawType))
                    .filter(type -> type.isAssignableTo(Action.class))
                    .filter(type -> !List.of(origin.getPackageName(), Action.class.getPackageName())
                            .contains(type.getPackageName()))
                    .forEach(type -> found.add(origin.getName() + " tests for " + type.getSimpleName()));
        }
        assertEquals(List.of(), found);
    }

    @Test
    void shouldListEachBranchOnTheClusterVersionInTheTableOfFormats() {
        JavaClasses store = within("io.cairn.store");
        Set<String> names = store.stream().map(JavaClass::getSimpleName).collect(Collectors.toSet());
        for (StoredFormat format : StoredFormat.values()) {
            Set<String> readers = format.changes().stream()
                    .flatMap(change -> change.readers().stream())
                    .collect(Collectors.toSet());
            assertTrue(names.containsAll(readers), format + " names a class that does not exist: " + readers);
            for (JavaMethodCall call : store.get(Versions.class).getMethodCallsToSelf()) {
                JavaClass caller = call.getOriginOwner();
                if (call.getName().equals("has" + format.name().replace("_", ""))
                        && names.contains(caller.getSimpleName())) {
                    assertTrue(readers.contains(caller.getSimpleName()), format + " does not name " + caller.getName());
                }
            }
        }
    }

    @Test
    void shouldGiveCommandsNeitherClockNorChance() {
        noClasses()
                .that(resideInAPackage("io.cairn.store..")
                        .and(outside("io.cairn.store.snapshot..", "io.cairn.store.backup..")))
                .should()
                .dependOnClassesThat()
                .haveFullyQualifiedName("java.util.Random")
                .orShould()
                .dependOnClassesThat()
                .haveFullyQualifiedName("java.security.SecureRandom")
                .orShould()
                .callMethod(System.class, "currentTimeMillis")
                .orShould()
                .callMethod(System.class, "nanoTime")
                .check(peer);
    }

    /**
     * Each package is checked separately, including the root package of a module. One cycle is allowed, because
     * removing it would change the stable API. {@code CairnClient} depends on {@code client.admin} and
     * {@code client.internal}, and both of these use {@code Header} or {@code CairnException} from the client's root
     * package.
     */
    @Test
    void shouldHaveNoCyclesBetweenPackages() {
        slices().matching("io.cairn.(**)")
                .should()
                .beFreeOfCycles()
                .ignoreDependency(
                        resideInAnyPackage("io.cairn.client.admin", "io.cairn.client.internal.."),
                        resideInAPackage("io.cairn.client"))
                .check(product);
    }

    /** The engine runs in a simulation, and must not know the classes that start it. */
    @Test
    void shouldPassTimeThreadsAndCallsIntoTheEngineOfConsumers() {
        JavaClasses engine = within("io.cairn.client.internal.engine");
        noClasses()
                .should()
                .dependOnClassesThat(resideInAPackage("io.cairn.client")
                        .and(DescribedPredicate.not(belongToAnyOf(
                                CairnException.class, LogRecord.class, NonRetryableException.class, Tracing.class))))
                .orShould()
                .dependOnClassesThat()
                .haveNameMatching(
                        ".*\\.(Delays|Deadline|DaemonThreads|Executors?|\\w+Scheduler|FollowStream|Connections)")
                .orShould()
                .accessTargetWhere(JavaAccess.Predicates.target(nameMatching("SYSTEM|now|sleep|start\\w*Thread"))
                        .and(JavaAccess.Predicates.targetOwner(outside("io.cairn.client.."))))
                .orShould()
                .callMethod(System.class, "nanoTime")
                .orShould()
                .callMethod(System.class, "currentTimeMillis")
                .check(engine);
        noClasses()
                .that()
                .doNotHaveSimpleName("RetryPolicy")
                .should()
                .dependOnClassesThat()
                .haveSimpleName("Backoff")
                .check(engine);
        noClasses()
                .that()
                .doNotHaveSimpleName("Committer")
                .should()
                .accessTargetWhere(JavaAccess.Predicates.target(nameMatching("halves")))
                .check(engine);
    }

    @Test
    void shouldLetNoPartDependOnTheCodeThatAssemblesIt() {
        noClasses()
                .that(inPackagesBelow("io.cairn.server"))
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.cairn.server")
                .check(peer);
        noClasses()
                .that(outside("io.cairn.consensus.node", "io.cairn.server"))
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.cairn.consensus.node")
                .check(peer);
    }

    @Test
    void shouldKeepWorkaroundsIndependentOfTheAdapter() {
        noClasses()
                .that(inPackagesBelow("io.cairn.consensus.ratis"))
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.cairn.consensus.ratis")
                .check(peer);
    }

    @Test
    void shouldLogThroughSlf4j() {
        noClasses()
                .that()
                .doNotHaveSimpleName("GrpcLoggingFilter")
                // SLF4J has no call that flushes the log before the process exits.
                .and()
                .doNotHaveSimpleName("PeerMain")
                // SLF4J has no filters.
                .and()
                .doNotHaveSimpleName("HeapExhaustionFilter")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("java.util.logging..", "ch.qos.logback..", "org.apache.log4j..")
                .check(peer);
    }

    @Test
    void shouldSealClassesOrMakeThemFinal() {
        classes()
                .that()
                .areTopLevelClasses()
                .and()
                .areNotInterfaces()
                .and()
                .areNotEnums()
                .and(isNotSealed())
                .and()
                .haveSimpleNameNotEndingWith("package-info")
                .and(notExtendedHere())
                .should()
                .haveModifier(com.tngtech.archunit.core.domain.JavaModifier.FINAL)
                .check(peer);
    }

    private static DescribedPredicate<JavaClass> outside(String... packages) {
        return DescribedPredicate.not(resideInAnyPackage(packages));
    }

    private static DescribedPredicate<JavaClass> inPackagesBelow(String root) {
        return resideInAPackage(root + "..").and(DescribedPredicate.not(resideInAPackage(root)));
    }

    private static DescribedPredicate<JavaClass> isNotSealed() {
        return DescribedPredicate.describe("not sealed", c -> !c.reflect().isSealed());
    }

    private static DescribedPredicate<JavaClass> notExtendedHere() {
        return DescribedPredicate.describe(
                "without subclasses", c -> c.getSubclasses().isEmpty());
    }
}
