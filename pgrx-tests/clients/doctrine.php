<?php
// Writes customers and their orders through Doctrine and PDO, on tables with every feature, as the application's own role.
// Both learn a new row's id from lastval(), so an order goes to the wrong customer if a trigger changes that value.
// pgrx-tests/drivers/test-php runs it after doctrine.sql.

declare(strict_types=1);

use Doctrine\DBAL\DriverManager;
use Doctrine\ORM\EntityManager;
use Doctrine\ORM\Id\IdentityGenerator;
use Doctrine\ORM\Mapping as ORM;
use Doctrine\ORM\ORMSetup;

require 'Doctrine/ORM/autoload.php';
require 'Symfony/Component/Cache/autoload.php';

#[ORM\Entity, ORM\Table(name: 'customers')]
class Customer
{
    #[ORM\Id, ORM\Column, ORM\GeneratedValue(strategy: 'IDENTITY')]
    public ?int $id = null;

    public function __construct(#[ORM\Column] public string $name)
    {
    }
}

#[ORM\Entity, ORM\Table(name: 'orders')]
class Order
{
    #[ORM\Id, ORM\Column, ORM\GeneratedValue(strategy: 'IDENTITY')]
    public ?int $id = null;

    public function __construct(#[ORM\ManyToOne] public Customer $customer, #[ORM\Column] public string $label)
    {
    }
}

function expect(mixed $actual, mixed $expected, string $claim): void
{
    if ($actual !== $expected) {
        fwrite(STDERR, "$claim: expected " . json_encode($expected) . ', got ' . json_encode($actual) . "\n");
        exit(1);
    }
}

$connection = DriverManager::getConnection(['driver' => 'pdo_pgsql', 'user' => 'shop_web', 'dbname' => 'shop']);
$manager = new EntityManager($connection, ORMSetup::createAttributeMetadataConfiguration([], true));
// Doctrine ORM 2 passes the sequence's name. This generator does not, like that of ORM 3.
foreach ([Customer::class, Order::class] as $entity) {
    $manager->getClassMetadata($entity)->setIdGenerator(new IdentityGenerator());
}
$pdo = $connection->getNativeConnection();
$userId = 7;
// The audit guide shows these lines.
$pdo->prepare("SELECT set_config('request.jwt.claims', ?, false)")
    ->execute([json_encode(['sub' => $userId])]);

foreach (['Ada', 'Grace', 'Edith'] as $name) {
    $connection->beginTransaction();
    $customer = new Customer($name);
    $order = new Order($customer, $name);
    $manager->persist($customer);
    $manager->persist($order);
    $manager->flush();
    $connection->commit();

    $stored = $connection->fetchNumeric('SELECT customer_id, id FROM orders WHERE label = ?', [$name]);
    expect([$customer->id, $order->id], $stored, "the ids of the order of $name");
}
$ordersOfOthers = 'SELECT count(*) FROM orders JOIN customers c ON c.id = customer_id WHERE label <> name OR order_count <> 1';
expect($connection->fetchOne($ordersOfOthers), 0, 'orders of another customer');
$actors = "SELECT DISTINCT actor FROM community_core.audit_feed('orders')";
expect($connection->fetchFirstColumn($actors), ['7'], 'the actors');

// Without a transaction, the commit's work runs before PDO asks. The second choice also inserts a match with a serial key.
foreach ([[101, 102], [102, 101]] as $people) {
    $pdo->prepare('INSERT INTO choices (event, chooser, target, choice) VALUES (1, ?, ?, true)')->execute($people);
    $reported = (int) $pdo->lastInsertId();
    expect($reported, $connection->fetchOne('SELECT max(id) FROM choices'), 'the id of a choice');
}
expect($connection->fetchOne('SELECT count(*) FROM matches'), 1, 'matches');

$pdo->exec("UPDATE orders SET label = 'renamed'");
$renaming = $pdo->prepare("SELECT DISTINCT actor FROM community_core.audit_feed('orders', operation => 'UPDATE') WHERE changes ?? ?");
$renaming->execute(['label']);
expect($renaming->fetchAll(PDO::FETCH_COLUMN), ['7'], 'the actor of a write without a transaction');
echo "test-php: Doctrine and PDO get the ids of their own rows\n";
