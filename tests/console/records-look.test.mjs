// How records look, and which controls their page offers.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { openPage, startBroker } from './harness.mjs';
import { createTopic, grid, pane, shows } from './recordlist.mjs';

const broker = await startBroker({ after });
const WIDE = { viewport: { width: 1440, height: 800 } };

test('keys are whole where there is room', async t => {
    const page = await openPage(t, broker, '#/topics', WIDE);
    const keys = ['customer-19', '123e4567-e89b-12d3-a456-426614174000', { base64: '//79/Pv6+fj39vX0' }, 'zero\u200bwidth ', '注文注文注文注文'];
    for (const [index, key] of keys.entries()) {
        await createTopic(broker, `keys-${index}`, 1, [{ key, value: `value-${index}` }]);
        await page.goto(`${broker.url}#/topics/keys-${index}`);
        await shows(page, 3, [`value-${index}`]);
        assert.equal(await page.getByRole('gridcell').nth(2).evaluate(cell => cell.scrollWidth - cell.clientWidth), 0, JSON.stringify(key));
    }
});

test('JSON has colours, and folds by mouse and keyboard', async t => {
    await createTopic(broker, 'folds', 1, [{ value: '{"items":[{"sku":"a]{"}],"total":7}' }]);
    const page = await openPage(t, broker, '#/topics/folds/0/0'), value = pane(page).getByRole('group', { name: 'Value' });
    const whole = await value.innerText();
    const colours = ['"sku"', '"a]{"', '7'].map(text => value.getByText(text, { exact: true }).evaluate(token => getComputedStyle(token).color));
    assert.equal(new Set(await Promise.all(colours)).size, 3);

    await value.getByRole('button', { name: 'items', expanded: true }).click();
    assert.equal(await value.innerText(), '{\n  "items": […],\n  "total": 7\n}');
    await page.keyboard.press('Enter');
    assert.equal(await value.innerText(), whole);
});

test('selected text holds a live list', async t => {
    await createTopic(broker, 'selected', 1, [{ value: 'first' }]);
    const page = await openPage(t, broker, '#/topics/selected');
    await grid(page).getByText('first').selectText();
    await broker.kcat(['-P', '-t', 'selected'], 'second');
    await page.getByRole('button', { name: '1 new' }).waitFor();
    assert.equal(await page.evaluate(() => String(getSelection())), 'first');
    await page.evaluate(() => getSelection()?.removeAllRanges());
    await shows(page, 3, ['second', 'first']);
});

test('a pressed mouse button holds a live list before the drag begins', async t => {
    await createTopic(broker, 'pressed', 1, [{ value: 'first' }]);
    const page = await openPage(t, broker, '#/topics/pressed'), cell = grid(page).getByText('first');
    await cell.hover({ position: { x: 100, y: 12 } });
    await page.mouse.down();
    await broker.kcat(['-P', '-t', 'pressed'], 'second');
    await page.getByRole('button', { name: '1 new' }).waitFor();
    await cell.hover({ position: { x: 2, y: 12 } });
    await page.mouse.up();
    assert.equal(await page.evaluate(() => String(getSelection())), 'first');
    await page.evaluate(() => getSelection()?.removeAllRanges());
    await shows(page, 3, ['second', 'first']);
});

test('a topic that is created again between two polls replaces the open record and a paused list', async t => {
    await createTopic(broker, 'again', 1, [{ value: 'first run' }]);
    const page = await openPage(t, broker, '#/topics/again/0/0?live=false');
    await pane(page).getByText('first run').waitFor();
    await page.getByText('1 partition').waitFor();
    await page.context().setOffline(true);
    await broker.api('DELETE', 'topics/again');
    await createTopic(broker, 'again', 1, [{ value: 'second run' }]);
    await page.context().setOffline(false);
    await page.getByText('a new topic with the same name').waitFor();
    await pane(page).getByText('second run').waitFor();
    await shows(page, 3, ['second run']);
});

test('the page offers to send records only where the user may write', async t => {
    const guarded = await startBroker(t, {
        settings: { 'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer', 'allow.everyone.if.no.acl.found': true },
    });
    await createTopic(guarded, 'orders', 1, [{ value: 'a' }]);
    const page = await openPage(t, guarded, '#/topics/orders/0/0');
    const senders = page.getByRole('button', { name: /New record|Import|Send again/ });
    await senders.nth(2).waitFor();
    await guarded.tool('acls', '--add', '--allow-principal', 'User:ANONYMOUS', '--operation', 'Read', '--topic', 'orders');
    await page.getByRole('button', { name: 'Send to another topic' }).waitFor();
    assert.equal(await senders.count(), 0);
});

test('a topic\'s header shows its writer after readers with long names', async t => {
    const topic = 'shop.orders.confirmed.v2';
    await broker.kcat(['-P', '-t', topic, '-X', 'client.id=checkout-service'], 'a');
    for (const group of ['billing-invoice-generator', 'analytics-warehouse-loader']) {
        await broker.tool('consumer-groups', '--group', group, '--topic', topic, '--reset-offsets', '--to-earliest', '--execute');
    }
    const page = await openPage(t, broker, `#/topics/${topic}`, WIDE), facts = page.locator('.header .facts');
    await facts.filter({ hasText: /read by.*written by checkout-service/ }).waitFor();
    assert.equal(await facts.evaluate(line => line.scrollWidth - line.clientWidth), 0);
});

test('on a phone the records start in the upper third, and the controls open on request', async t => {
    await createTopic(broker, 'phone', 3, [{ value: 'a' }]);
    const page = await openPage(t, broker, '#/topics/phone', { viewport: { width: 390, height: 760 }, hasTouch: true, isMobile: true });
    await page.getByRole('button', { name: 'Actions' }).waitFor();
    assert.ok(Number((await grid(page).boundingBox())?.y) < 760 / 3);
    await page.getByRole('button', { name: 'Options' }).tap();
    await page.getByLabel('Order').selectOption('oldest');
    await page.getByRole('button', { name: 'Options (1)' }).waitFor();
    await page.getByRole('button', { name: 'Menu' }).tap();
    await page.getByRole('link', { name: 'Groups' }).tap();
    await page.getByRole('button', { name: 'Menu', expanded: false }).waitFor();
});
