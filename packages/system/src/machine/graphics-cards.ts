/** Layouts and constants are those of `vulkan_core.h`, on 64 bits. The drivers of Linux and Windows bring Vulkan along. */
import { cpus } from 'node:os';
import { graphicsCardsMax } from './defaults.ts';
import { bindNative, type NativeFunction } from './systems/native-function.ts';

/** By `VkPhysicalDeviceType`. */
const kinds = ['other', 'integrated', 'discrete', 'virtual', 'software'] as const;
const preferred: readonly GraphicsCard['kind'][] = ['discrete', 'integrated', 'virtual', 'other', 'software'];

export interface GraphicsCard {
  readonly name: string;
  readonly kind: (typeof kinds)[number];
  /** Absent on a Mac, whose GPU uses the machine's memory and the system's driver. */
  readonly memoryBytes?: number;
  readonly driver?: string;
}

const instanceInfo = { words: 16, type: 1 } as const;
/** Byte offsets in `VkPhysicalDeviceProperties` and `VkPhysicalDeviceMemoryProperties`. */
const properties = { bytes: 824, driver: 4, vendor: 8, kind: 16, name: 20 } as const;
const memory = { bytes: 520, heapCount: 260, heaps: 264, heapBytes: 16, flags: 8, deviceLocal: 1 } as const;
const nvidia = 0x10de;

const vulkan = (prototype: string): NativeFunction =>
  bindNative(process.platform === 'win32' ? 'vulkan-1.dll' : 'libvulkan.so.1', prototype);

/** Nvidia divides the bits in its own way. */
const driverOf = (version: number, vendor: number): string =>
  (vendor === nvidia
    ? [version >>> 22, (version >>> 14) & 0xff]
    : [version >>> 22, (version >>> 12) & 0x3ff, version & 0xfff]
  ).join('.');

function cardOf(device: number): GraphicsCard {
  const [facts, heaps] = [Buffer.alloc(properties.bytes), Buffer.alloc(memory.bytes)];
  vulkan('void vkGetPhysicalDeviceProperties(intptr_t, _Out_ void *)')(device, facts);
  vulkan('void vkGetPhysicalDeviceMemoryProperties(intptr_t, _Out_ void *)')(device, heaps);
  const sizes = Array.from({ length: heaps.readUInt32LE(memory.heapCount) }, (_, index) => {
    const at = memory.heaps + index * memory.heapBytes;
    return heaps.readUInt32LE(at + memory.flags) & memory.deviceLocal ? Number(heaps.readBigUInt64LE(at)) : 0;
  });
  return {
    name: facts.toString('utf8', properties.name, facts.indexOf(0, properties.name)),
    kind: kinds[facts.readUInt32LE(properties.kind)] ?? 'other',
    memoryBytes: Math.max(0, ...sizes),
    driver: driverOf(facts.readUInt32LE(properties.driver), facts.readUInt32LE(properties.vendor)),
  };
}

/**
 * Discrete cards come first. It loads the drivers, which can hang or crash, and never unloads them: call it in a process
 * of its own. Throws without Vulkan.
 */
export function graphicsCards(): readonly GraphicsCard[] {
  if (process.platform === 'darwin') return [{ name: cpus()[0]?.model ?? 'Apple', kind: 'integrated' }];
  const [info, instance] = [new Uint32Array(instanceInfo.words), new BigUint64Array(1)];
  info[0] = instanceInfo.type;
  if (vulkan('int vkCreateInstance(void *, intptr_t, _Out_ void *)')(info, 0, instance) < 0) return [];
  const [count, devices] = [Uint32Array.of(graphicsCardsMax), new BigUint64Array(graphicsCardsMax)];
  const list = vulkan('int vkEnumeratePhysicalDevices(intptr_t, _Inout_ void *, _Out_ void *)');
  if (list(Number(instance[0]), count, devices) < 0) return [];
  return Array.from(devices.subarray(0, count[0]), (device) => cardOf(Number(device))).sort(
    (left, right) => preferred.indexOf(left.kind) - preferred.indexOf(right.kind),
  );
}
