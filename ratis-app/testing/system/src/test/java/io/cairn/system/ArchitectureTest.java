package io.cairn.system;

import static com.tngtech.archunit.core.domain.JavaCall.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.assignableTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.core.domain.properties.HasOwner.Predicates.With.owner;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import com.codahale.metrics.Timer;
import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.cairn.store.ReplicatedState;
import io.cairn.store.cluster.ClusterState;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.AccessibleObject;
import java.time.Duration;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Dependency rules within and between the modules of a peer; Maven enforces the coarse ones. */
@Tag("thorough")
class ArchitectureTest {
    private static final String[] SERVICES = {
        "io.cairn.server.etcd..", "io.cairn.server.logs..", "io.cairn.server.machine..", "io.cairn.server.admin.."
    };

    private static JavaClasses all;
    private static JavaClasses tools;

    @BeforeAll
    static void importClasses() {
        all = new ClassFileImporter()
                .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
                .withImportOption(location -> !location.contains("-tests.jar"))
                .importPackages(
                        "io.cairn.common",
                        "io.cairn.statemachine",
                        "io.cairn.store",
                        "io.cairn.consensus",
                        "io.cairn.server");
        tools = new ClassFileImporter()
                .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
                .withImportOption(location -> !location.contains("-tests.jar"))
                .importPackages("io.cairn.tools", "io.cairn.cli");
    }

    /** A rule that matches no classes would pass vacuously. */
    @Test
    void shouldSeeTheModules() {
        assertTrue(all.contain("io.cairn.consensus.ratis.RatisLog"));
        assertTrue(all.contain("io.cairn.store.Store"));
        assertTrue(all.contain("io.cairn.server.Peer"));
        assertTrue(tools.contain("io.cairn.tools.restore.Restorer"));
        assertTrue(tools.contain("io.cairn.cli.Cairn"));
    }

    @Test
    void shouldGiveTheApiOfStateMachinesNoDependency() {
        classes()
                .that()
                .resideInAPackage("io.cairn.statemachine")
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage("io.cairn.statemachine", "io.cairn.common", "java..", "org.jspecify..")
                .check(all);
    }

    @Test
    void shouldLetConsensusSeeTheStoreThroughOneInterface() {
        noClasses()
                .that()
                .resideInAPackage("io.cairn.consensus..")
                .should()
                .dependOnClassesThat(resideInAPackage("io.cairn.store..")
                        .and(outside(
                                "io.cairn.store.command",
                                "io.cairn.store.model",
                                "io.cairn.store.snapshot",
                                "io.cairn.store.offline"))
                        .and(DescribedPredicate.not(belongToAnyOf(ReplicatedState.class, ClusterState.class))))
                .because("it orders commands and moves the files of snapshots, and reads none of the users' data")
                .check(all);
    }

    @Test
    void shouldKeepTheServicesOutOfTheInternalsOfConsensus() {
        noClasses()
                .that()
                .resideInAnyPackage(SERVICES)
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(
                        "io.cairn.consensus.apply..",
                        "io.cairn.consensus.membership..",
                        "io.cairn.consensus.node..",
                        "io.cairn.consensus.ratis..",
                        "io.cairn.consensus.read..",
                        "io.cairn.consensus.snapshot..")
                .check(all);
    }

    @Test
    void shouldLetOnlyConsensusApplyEntriesOnAPeer() {
        noClasses()
                .that()
                .resideInAPackage("io.cairn.server..")
                .should()
                .callMethodWhere(target(owner(assignableTo(ReplicatedState.class)))
                        .and(target(nameMatching("apply.*|advance|install"))))
                .check(all);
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
                .check(all);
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
                .check(all);
    }

    @Test
    void shouldKeepReflectionInOneClass() {
        noClasses()
                .that()
                .doNotHaveFullyQualifiedName("io.cairn.consensus.ratis.workaround.RatisInternals")
                .should()
                .dependOnClassesThat()
                .areAssignableTo(AccessibleObject.class)
                .orShould()
                .callMethod(MethodHandles.class, "privateLookupIn", Class.class, MethodHandles.Lookup.class)
                .orShould()
                .dependOnClassesThat()
                .resideInAPackage("sun.misc..")
                .because("private members are resolved and checked when a peer starts")
                .check(all);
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
                .check(all);
    }

    /** Shading leaves these two to the program, and Hadoop brings SLF4J 1.7 and Dropwizard Metrics 3.2. */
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
                .check(all);
    }

    @Test
    void shouldKeepRocksDbInsideTheStore() {
        noClasses()
                .that(outside("io.cairn.store.."))
                .should()
                .dependOnClassesThat()
                .resideInAPackage("org.rocksdb..")
                .check(all);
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
                .check(all);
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
                .check(all);
    }

    @Test
    void shouldHaveNoCyclesBetweenPackages() {
        slices().matching("io.cairn.store.(*)..").should().beFreeOfCycles().check(all);
        slices().matching("io.cairn.server.(*)..").should().beFreeOfCycles().check(all);
        slices().matching("io.cairn.server.etcd.(*)..")
                .should()
                .beFreeOfCycles()
                .check(all);
        slices().matching("io.cairn.consensus.(*)..").should().beFreeOfCycles().check(all);
        slices().matching("io.cairn.consensus.ratis.(*)")
                .should()
                .beFreeOfCycles()
                .check(all);
        slices().matching("io.cairn.tools.(*)..").should().beFreeOfCycles().check(tools);
    }

    @Test
    void shouldLetNoPartDependOnTheCodeThatAssemblesIt() {
        noClasses()
                .that(inPackagesBelow("io.cairn.server"))
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.cairn.server")
                .check(all);
        noClasses()
                .that(outside("io.cairn.consensus.node", "io.cairn.server"))
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.cairn.consensus.node")
                .check(all);
    }

    @Test
    void shouldKeepRepairsIndependentOfTheAdapter() {
        noClasses()
                .that(inPackagesBelow("io.cairn.consensus.ratis"))
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.cairn.consensus.ratis")
                .check(all);
    }

    @Test
    void shouldLogThroughSlf4j() {
        noClasses()
                .that()
                .doNotHaveSimpleName("GrpcLoggingFilter")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("java.util.logging..", "ch.qos.logback..", "org.apache.log4j..")
                .check(all);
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
                .check(all);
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
