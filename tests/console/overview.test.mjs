import assert from 'node:assert/strict';
import test from 'node:test';
import { greeting, languages, startExample } from './examples.mjs';
import { clipboard, openPage, startBroker, until } from './harness.mjs';
import { startOutage } from './outage.mjs';

test('the first visit ends with the own client on the page', async t => {
    const broker = await startBroker(t);
    const page = await openPage(t, broker);
    await page.getByText('Waiting for your client').waitFor();
    let loads = 0;
    page.on('load', () => loads++);

    await page.getByLabel('Value').fill('my <b>first</b> record');
    await page.keyboard.press('Enter');
    await page.getByRole('link', { name: 'offset 0' }).waitFor();
    await page.getByRole('region', { name: 'Newest records' }).getByText('my <b>first</b> record').waitFor();

    const clients = page.getByRole('list', { name: 'Newest clients' }).getByRole('listitem');
    for (const language of languages) {
        await t.test(language.label, { skip: language.skip }, async t => {
            await page.getByRole('tab', { name: language.label, exact: true }).click();
            const steps = page.getByRole('tabpanel', { name: language.label, exact: true }), program = steps.getByRole('group', { name: 'Program' });
            await program.getByRole('button', { name: 'Copy' }).click();
            const file = await program.locator('code').innerText();
            await page.getByText(`Copied ${file}`).waitFor();
            const run = await steps.getByRole('group', { name: 'Run' }).locator('pre').innerText();
            const example = startExample(t, language, { file, run, text: await clipboard(page) });

            await example.printed(greeting(language));
            const printedAt = Date.now();
            const client = clients.filter({ has: page.getByRole('link', { name: `${language.id}-app`, exact: true }) });
            await client.filter({ hasText: /written 1 record and read \d+ records of first/ }).waitFor();
            t.diagnostic(`on the page ${Date.now() - printedAt} ms after it printed its record`);
            await example.printed(/my <b>first<\/b> record/);

            await example.stop();
            await client.filter({ hasText: 'left at' }).waitFor();
        });
    }

    assert.equal(await clients.count(), languages.filter(language => !language.skip).length);
    assert.equal(loads, 0);
    await page.reload();
    await clients.filter({ hasText: 'python-app' }).waitFor();
});

test('a later visit shows problems with their remedies, the lag once, and one time axis', async t => {
    const broker = await startBroker(t);
    await broker.kcat(['-P', '-t', 'old'], 'a\n');
    // Topics with similar rates are ordered by name.
    await broker.kcat(['-P', '-t', 'orders'], 'a\n'.repeat(1000));
    await broker.kcat(['-G', 'billing', '-X', 'auto.offset.reset=earliest', '-e', 'orders']);
    await broker.kcat(['-P', '-t', 'orders'], 'd\ne\n');
    await until('the rate of orders', async () => (await broker.api('GET', 'overview/flow')).topics[0].name === 'orders');
    const page = await openPage(t, broker);

    await page.getByText('No problems').waitFor();
    const lag = page.locator('main').getByText(/behind|up to date/).and(page.locator(':not(.unseen *)')).filter({ visible: true });
    await page.getByRole('list', { name: 'Groups' }).getByRole('listitem').filter({ hasText: /billing.*2 behind/ }).waitFor();
    assert.deepEqual(await lag.allInnerTexts(), ['2 behind']);
    assert.deepEqual(await page.getByRole('list', { name: 'Topics' }).locator('> li > .name').allInnerTexts(), ['orders', 'old']);
    const history = page.getByRole('region', { name: 'Last 5 minutes' });
    await history.getByRole('img', { name: /Total lag.*at most 2/ }).waitFor();
    assert.deepEqual([await history.locator('.axis').count(), await history.locator('.legend').count()], [1, 0]);
    await history.getByRole('img', { name: /Records written: at most (?!0\/s)/ }).hover();
    await history.locator('.legend').waitFor();
    const [upper, lower] = await history.getByText(/^at \d/).allInnerTexts();
    assert.equal(upper, lower);

    const producer = broker.python(t, `
from confluent_kafka import Producer
producer = Producer({'bootstrap.servers': BOOTSTRAP, 'transactional.id': 'shop-1', 'transaction.timeout.ms': 600000})
producer.init_transactions()
producer.begin_transaction()
producer.produce('orders', 'f')
producer.flush()
input()
producer.commit_transaction()`);
    await page.getByRole('list', { name: 'Problems' }).getByRole('listitem').filter({ hasText: /"shop-1" has been open for \d+ s and hides 1 record of orders 0.*Commit it/ }).waitFor();
    producer.child.stdin.end('\n');
    await page.getByText('No problems').waitFor();
});

test('a stopped broker is one outage with its effects, and a lost quorum comes before it', async t => {
    const { brokers } = await startOutage(t);
    const page = await openPage(t, brokers[0], '#/?problems=true');
    const causes = page.getByRole('list', { name: 'Problems' }).locator('> li');
    const effects = causes.first().filter({ hasText: /^OutageBroker 3 is down/ }).getByRole('list', { name: 'Effects' });
    for (const words of [/of clicks has no leader/, /of payments have fewer in-sync/, /under-replicated/]) await effects.getByText(words).waitFor();
    await effects.getByRole('link', { name: 'checkout', exact: true }).waitFor();
    await page.getByText('2 of 3 brokers').waitFor();
    await effects.getByRole('link', { name: 'clicks', exact: true }).first().click();
    await page.getByRole('row', { name: 'no leader' }).waitFor();

    await brokers[1].kill();
    await page.getByRole('alert').getByText('No controller quorum').waitFor();
    await page.goBack();
    await causes.first().getByText('has lost the controller quorum').waitFor();
    await page.getByText('1 of 3 brokers').waitFor();

    await brokers[1].restart();
    await page.getByText('controller quorum').first().waitFor({ state: 'detached' });
});

test('the flow has the lag in each topic, also on a phone, and finds one of many topics', async t => {
    const broker = await startBroker(t);
    const write = (/** @type {string} */ topic, /** @type {string} */ lines) => broker.kcat(['-P', '-t', topic, '-X', 'client.id=shop'], lines);
    for (const topic of ['orders', 'refunds']) await write(topic, 'a');
    await broker.tool('consumer-groups', '--group', 'billing', '--topic', 'orders', '--topic', 'refunds', '--reset-offsets', '--to-earliest', '--execute');
    await write('orders', 'b\nc');
    const page = await openPage(t, broker), flow = page.getByRole('region', { name: 'Flow' });
    const nodes = (/** @type {string} */ name) => flow.getByRole('list', { name }).getByRole('listitem');
    await nodes('Producers').getByRole('link', { name: 'shop' }).waitFor();
    await nodes('Groups').locator('.overview-figures').getByText('4 behind').waitFor();
    assert.equal(await flow.locator('path').count(), 4);

    await nodes('Topics').getByRole('link', { name: 'orders' }).focus();
    await nodes('Groups').locator('.overview-figures').getByText('3 behind').waitFor();
    assert.equal(await flow.locator('path.is-traced').count(), 2);

    await page.setViewportSize({ width: 390, height: 760 });
    assert.match(await nodes('Topics').filter({ hasText: 'refunds' }).innerText(), /from\s+shop[^]*to\s+billing\s+1 behind/);

    for (let index = 0; index < 20; index++) await broker.api('POST', 'topics', { name: `idle-${index}` });
    await flow.getByRole('heading', { name: 'Topics: 8 of 22' }).waitFor();
    await flow.getByLabel('Filter the flow').fill('idle-9');
    await until('one topic', async () => (await nodes('Topics').getByRole('link').allInnerTexts()).join() === 'idle-9');
});
