// ACLs and client quotas. They are part of the metadata, so they are read again only when that has grown.

/**
 * @typedef { {principal: string, host: string, permission: string, operation: string, resource_type: string,
 *     resource_name: string, prefixed: boolean}} Acl
 * @typedef { {entity: Record<string, string>, limits: Record<string, string>}} Quota
 */

const mostAccessLines = 200;
let accessOffset = -1;

/** @param {Acl} acl */
function buildAcl(acl) {
  return make('li', {}, make(`span.pill.${acl.permission === 'Allow' ? 'good' : 'bad'}`, {}, acl.permission),
      make('strong', {}, acl.principal), make('span', {}, acl.operation), make('span.second', {}, acl.resource_type),
      make('code', {}, acl.resource_name), acl.prefixed && make('span.pill', {}, 'prefixed'),
      make('span.does.quiet', {}, acl.host === '*' ? 'from any host' : `from ${acl.host}`));
}

/** @param {Quota} quota */
function buildQuota({entity, limits}) {
  return make('li', {},
      ...Object.entries(entity).map(([type, name]) => make('span', {}, make('span.second', {}, `${type} `), make('strong', {}, name))),
      ...Object.entries(limits).map(([key, value]) => make('span.pill', {}, `${key} `, make('b', {}, value.replace(/^\d+/, grouped)))));
}

/**
 * @param {string} name
 * @param {(item: never) => HTMLElement} build
 */
async function showAccessList(name, build) {
  const {[name]: items, total} = await runCommand(`get_${name}`, {limit: mostAccessLines});
  byId(name).replaceChildren(...items.map(build));
  byId(`${name}-section`).hidden = total === 0;
  byId(`${name}-count`).textContent = total > items.length ? `the first ${items.length} of ${grouped(total)}` : '';
}

/** @param {number} metadataOffset */
async function showAccess(metadataOffset) {
  if (metadataOffset === accessOffset) return;
  await Promise.all([showAccessList('acls', buildAcl), showAccessList('quotas', buildQuota)]);
  accessOffset = metadataOffset;
}
